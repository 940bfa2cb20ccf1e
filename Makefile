# The commands people run. Each does its own set-up, and each fits on one line: what is longer is a script in tools/.
.DEFAULT_GOAL := help
.PHONY: help demo venv test test-all lint nightly release-check site trained bench figures coverage fuzz campaign try mutants determinism web docs documents sanitize format clean

help: ## list these targets
	@echo "kraftsim: a deterministic simulator of Kafka's control plane. Start with 'make demo', then 'make test'."
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{printf "  make %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
	@echo "Builds are in build/<preset> (see 'cmake --list-presets'). The CLI is build/release/sim/cli/kraftsim."

demo: ## build the CLI and compare KRaft with ZooKeeper over 200 seeds
	@tools/setup build
	@tools/build release kraftsim
	@bash -c 'source tools/environment.sh && tools/demo'

venv: ## install the command, the Python package, pytest and JupyterLab into .venv
	@tools/venv

test: ## run the quick C++ and Python tests; MODULE=sim/report builds and runs only those of one module
	@tools/test $(if $(filter command line,$(origin MODULE)),"$(MODULE)")
	@$(if $(filter 1,$(WHOLE)),tools/test long)

test-all: ## run the quick and the long tests (real Kafka, linters, validation, documentation)
	@$(MAKE) --no-print-directory test WHOLE=1

lint: ## run clang-format, clang-tidy, ruff, shellcheck, mypy and actionlint on files that are not exempt
	@tools/setup lint
	@tools/python tools/lint

release-check: ## run or resume all checks that are too slow for CI, which takes hours; select with PARTS="fuzzers swarms"
	@tools/setup
	@tools/python tools/release_check $(PARTS) $(addprefix --since=,$(SINCE))

nightly: ## as release-check, but also repeat the steps that have passed
	@tools/nightly $(PARTS)

trained: ## build the profile-guided (PGO) CLI, build/trained/sim/cli/kraftsim, for long sweeps and swarms
	@tools/setup build
	@tools/trained kraftsim

bench: ## compare speed with commit BASE and with Kafka's simulation, and measure growth; PROGRAM=path WHAT="speed kafka"
	@tools/setup bench
	@tools/bench $(WHAT) $(addprefix --base=,$(BASE)) $(addprefix --program=,$(PROGRAM)) --json build/bench/results.json

figures: ## compare simulated results with published and measured ones; plots go to build/figures
	@tools/setup test
	@tools/build release kraftsim
	@tools/python tools/validation/figures

coverage: ## measure C++ test coverage; fails below 90% line coverage of core/
	@tools/setup coverage
	@tools/coverage

fuzz: ## fuzz every parser of external input, for TIME=600 seconds each
	@tools/setup clang
	@tools/fuzz

campaign: ## check invariants in SEEDS=100000 runs of each crash_*, election_* and partition_* scenario; JOBS=2
	@tools/setup build
	@tools/build release kraftsim
	@tools/validation/campaign --seeds $(or $(SEEDS),100000) --jobs $(or $(JOBS),2)

try: ## after a protocol change: build, search for violations for TIME=60 seconds, shrink the first
	@tools/setup build
	@tools/try $(or $(TIME),60)

mutants: ## run mutation testing and update tests/mutants/README.md; SAMPLE=2 only tests two, chosen by commit hash
	@tools/setup test
	@tools/validation/mutants $(if $(SAMPLE),--sample $(SAMPLE) --key "$$(git rev-parse HEAD)",--save)

determinism: ## compare digests across g++ -O2, g++ -O0 and clang -O2, repeated runs and forks
	@tools/setup clang
	@tools/validation/determinism

web: ## build the browser playground in build/web; SERVE=1 serves it on http://127.0.0.1:8000
	@tools/web $(if $(SERVE),--serve)

docs: ## build the HTML manual, build/docs/index.html
	@tools/setup docs
	@tools/python -m sphinx -W --keep-going -q -d build/doctrees docs build/docs
	@echo "docs: build/docs/index.html"

site: ## build the manual with the playground, as a release publishes them, in build/site
	@tools/site

documents: ## run the examples in README.md and docs/, and update their output, their pictures and the validation tables
	@tools/setup test
	@tools/build ci kraftsim _core
	@tools/python tools/validation/evidence tables
	@KRAFTSIM_BIN=build/release/sim/cli/kraftsim PYTHONPATH=build/release/python tools/python tools/documents

sanitize: ## run the C++ tests under AddressSanitizer and UndefinedBehaviorSanitizer
	@tools/setup test
	@tools/build asan-ubsan
	@ctest --preset asan-ubsan

format: ## format the C++ and Python files that are not exempt from linting
	@tools/setup lint
	@tools/python tools/lint --format

clean: ## remove every build
	rm -rf build
