# Simulates the cluster. Each commit is tried with a thousand seeds of its own, divided among four jobs.

# kraftsim is not on PyPI. Pin its source, because results for a seed differ between versions:
# git+https://HOST/PATH@COMMIT, or the URL of a wheel, which needs no compiler.
variables:
  KRAFTSIM_SOURCE: ""

simulate:
  image: python:3.12
  parallel: 4
  script:
    - >-
      apt-get update && apt-get install -y
      g++ libboost-dev libboost-program-options-dev nlohmann-json3-dev libfmt-dev libxxhash-dev
      libyaml-cpp-dev libmbedtls-dev
    - pip install "kraftsim[test] @ ${KRAFTSIM_SOURCE:?fill in KRAFTSIM_SOURCE at the top of this CI file}"
    # Hypothesis' own profile for CI would draw the same examples every time.
    - >-
      pytest --kraftsim-seeds commit:1000 --kraftsim-shard $CI_NODE_INDEX/$CI_NODE_TOTAL
      --hypothesis-profile default --junitxml report.xml
  cache:  # with it, Hypothesis begins with what failed before
    key: hypothesis-$CI_NODE_INDEX
    paths: [.hypothesis]
    when: always
  artifacts:  # for each failure, a small scenario and what happens in it
    when: always
    paths: [.kraftsim]
    reports:
      junit: report.xml
