# The commands people run. Each does its own set-up, and each fits on one line: what is longer is a script in tools/.
.DEFAULT_GOAL := help
.PHONY: help demo test test-all lint nightly trained bench figures coverage fuzz campaign try mutants determinism web docs documents sanitize format clean

help: ## this list
	@echo "kraftsim: a deterministic simulator of Kafka's control plane. Start with 'make demo', then 'make test'."
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{printf "  make %-13s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
	@echo "Builds live in build/<preset> ('cmake --list-presets'); the command is build/release/sim/cli/kraftsim."

demo: ## build the command and compare KRaft with ZooKeeper over 200 seeds
	@tools/setup build
	@tools/build release kraftsim
	@tools/demo

test: ## the quick tests, C++ and Python
	@tools/test
	@$(if $(filter 1,$(WHOLE)),tools/test long)

test-all: ## the quick tests, then the long ones: real Kafka, linters, WebAssembly, figures, documents
	@$(MAKE) --no-print-directory test WHOLE=1

lint: ## clang-format, clang-tidy, ruff, shellcheck and mypy on the files that are not exempt
	@tools/setup lint
	@tools/python tools/lint

nightly: ## sanitizers, fuzzers, all mutants, long swarms; PARTS="fuzzers swarms" selects some
	@tools/nightly $(PARTS)

trained: ## the fastest build of the command, build/trained/sim/cli/kraftsim: for long sweeps and swarms
	@tools/setup build
	@tools/trained kraftsim

bench: ## the speed of the engine, the full stack, sweeps and clusters of 2,000,000 partitions, beside yardstick or target
	@tools/setup
	@tools/bench

figures: ## published and measured results reproduced: ours beside theirs; pictures in build/figures
	@tools/setup
	@tools/build release kraftsim
	@/usr/bin/python3 tools/validation/figures

coverage: ## run the C++ tests with coverage on; fails below 90 % of the lines of core/
	@tools/setup
	@tools/coverage

fuzz: ## fuzz every reader of foreign bytes; TIME=600 seconds each
	@tools/setup
	@tools/fuzz

campaign: ## look for a broken invariant: SEEDS=100000 runs of each crash_*, election_* and partition_* scenario; JOBS=2
	@tools/setup
	@tools/build release kraftsim
	@tools/validation/campaign --seeds $(or $(SEEDS),100000) --jobs $(or $(JOBS),2)

try: ## after a change of the protocol: build, hunt for TIME=60 seconds, end with a named failure and a minimal scenario
	@tools/setup
	@tools/try $(or $(TIME),60)

mutants: ## plant each known bug and hunt it; rewrites docs/mutants.md. SAMPLE=2 takes two, chosen by the commit
	@tools/setup
	@tools/validation/mutants $(if $(SAMPLE),--sample $(SAMPLE) --key "$$(git rev-parse HEAD)",--save)

determinism: ## compare digests between g++ -O3, g++ -O0 and clang -O2, twice each, and through forks
	@tools/setup
	@tools/validation/determinism

web: ## the playground, a page that holds the simulator: build/web; SERVE=1 hands it out on http://127.0.0.1:8000
	@tools/web $(if $(SERVE),--serve)

docs: ## the documentation as pages: build/docs/index.html
	@tools/setup
	@tools/build ci _core
	@PYTHONPATH=build/ci/python /usr/bin/python3 -m sphinx -W --keep-going -q -d build/doctrees docs build/docs
	@echo "docs: build/docs/index.html"

documents: ## run what README.md and docs/ show, write what it prints below it, and draw the demo's picture
	@tools/setup
	@tools/build ci kraftsim _core
	@KRAFTSIM_BIN=build/ci/sim/cli/kraftsim PYTHONPATH=build/ci/python /usr/bin/python3 tools/documents

sanitize: ## run the C++ tests under AddressSanitizer and UndefinedBehaviorSanitizer
	@tools/setup
	@tools/build asan-ubsan
	@ctest --preset asan-ubsan

format: ## format the C++ and Python files that are not exempt from linting
	@tools/setup lint
	@tools/python tools/lint --format

clean: ## remove every build
	rm -rf build
