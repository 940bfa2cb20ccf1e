"""The benchmarks behind tools/bench and `make bench`."""
