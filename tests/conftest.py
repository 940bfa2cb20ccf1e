"""Selection of tests by tier, and no skipped tests in CI.

`make test` runs the tests without a tier marker, `make test-all` also those marked `long`, and `make nightly` those
marked `nightly`. A test marked `engine` is `long` unless it is `nightly`. With CI set in the environment, a test that
would be skipped fails instead.
"""

import os

import pytest


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    for item in items:
        if item.get_closest_marker("engine") and not item.get_closest_marker("nightly"):
            item.add_marker(pytest.mark.long)


def fail_if_skipped_in_ci(report):
    if os.environ.get("CI") and report.skipped and not hasattr(report, "wasxfail"):
        report.outcome = "failed"
        report.longrepr = f"CI does not skip tests. {report.longrepr[2]}"


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport():
    fail_if_skipped_in_ci((yield).get_result())


@pytest.hookimpl(hookwrapper=True)
def pytest_make_collect_report():
    fail_if_skipped_in_ci((yield).get_result())
