# Simulates the cluster. Each commit is tested with 1,000 seeds derived from its hash, sharded across four jobs.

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
      libyaml-cpp-dev zlib1g-dev libarchive-dev libmbedtls-dev libmimalloc-dev
    - pip install "kraftsim[test] @ ${KRAFTSIM_SOURCE:?fill in KRAFTSIM_SOURCE at the top of this CI file}"
    # Hypothesis's CI profile would generate the same examples in every run.
    - >-
      pytest --kraftsim-seeds commit:1000 --kraftsim-shard $CI_NODE_INDEX/$CI_NODE_TOTAL
      --hypothesis-profile default --junitxml report.xml
  cache:  # lets Hypothesis retry earlier failures first
    key: hypothesis-$CI_NODE_INDEX
    paths: [.hypothesis]
    when: always
  artifacts:  # a shrunk scenario and a report for each failure
    when: always
    paths: [.kraftsim]
    reports:
      junit: report.xml
