"""The real incidents, extracted once."""

import incident_logs
import pytest


@pytest.fixture(scope="session")
def incidents(tmp_path_factory):
    return incident_logs.extract(tmp_path_factory.mktemp("incidents"))


@pytest.fixture(scope="session")
def gray_failures(tmp_path_factory):
    return incident_logs.extract(tmp_path_factory.mktemp("gray_failures"), incident_logs.GRAY_ARCHIVE)
