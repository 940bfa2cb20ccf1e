"""Reproduces a Kafka bug of docs/kafka_bugs.md on ordinary Kafka processes, without kraftsim.

The processes run unmodified jars and listen on free ports of the loopback interface. A run takes a few minutes and
needs a JDK and Maven, and for some bugs strace. The exit code is 1 if the bug is reproduced, 0 if it is not, and 2 if
the experiment could not be completed.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
INCOMPLETE = 2
# The exit codes of Experiment.java, which avoids 1 because the Java launcher uses it for its own errors.
EXIT_CODES = {0: 0, 10: 1}
JVM_OPTIONS = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]


@dataclass(frozen=True)
class Bug:
    main_class: str
    default_release: str = "4.4.0"
    needs_strace: bool = False
    has_workaround: bool = False
    older_release: str | None = None  # whose jars the experiment receives as an argument


BUGS = {
    "stale_voter_set": Bug("StaleVoterSet", has_workaround=True),
    "stale_voter_set_after_snapshot": Bug("StaleVoterSetAfterSnapshot"),
    "commit_before_fsync": Bug("CommitBeforeFsync", needs_strace=True),
    "removed_voter_cannot_start": Bug("RemovedVoterCannotStart", needs_strace=True),
    "deleted_topic_keeps_config": Bug("DeletedTopicKeepsConfig"),
    "two_voter_deadlock": Bug("TwoVoterDeadlock"),
    "new_voter_rejects_pre_votes": Bug("NewVoterRejectsPreVotes", needs_strace=True),
    "padded_min_isr": Bug("PaddedMinIsr"),
    "lost_scram_credentials": Bug("LostScramCredentials"),
    "snapshot_fetch_stalls": Bug("SnapshotFetchStalls"),
    "voter_set_pruned": Bug("VoterSetPruned"),
    "stale_elr_index": Bug("StaleElrIndex"),
    "stale_directory_index": Bug("StaleDirectoryIndex"),
    "removed_replica_in_elr": Bug("RemovedReplicaInElr"),
    "unclean_cancellation": Bug("UncleanCancellation"),
    "failed_directory_leads": Bug("FailedDirectoryLeads"),
    "follower_stuck_after_delete_records": Bug("FollowerStuckAfterDeleteRecords"),
    "empty_replica_elected": Bug("EmptyReplicaElected"),
    "high_watermark_stops_follower": Bug("HighWatermarkStopsFollower"),
    "removed_replica_blocks_election": Bug("RemovedReplicaBlocksElection"),
    "cleared_elr_blocks_election": Bug("ClearedElrBlocksElection"),
    "isr_expansion_forgotten": Bug("IsrExpansionForgotten"),
    "raised_min_isr_unknown_to_leader": Bug("RaisedMinIsrUnknownToLeader"),
    "replaced_disk_not_elected": Bug("ReplacedDiskNotElected"),
    "timestamp_not_found_after_delete_records": Bug("TimestampNotFoundAfterDeleteRecords"),
    "large_index_prevents_start": Bug("LargeIndexPreventsStart"),
    "recreated_topic_keeps_start_offset": Bug("RecreatedTopicKeepsStartOffset"),
    "deleted_records_return": Bug("DeletedRecordsReturn"),
    "follower_misses_high_watermark": Bug("FollowerMissesHighWatermark"),
    "stale_leader_at_start": Bug("StaleLeaderAtStart"),
    "full_index_stops_follower": Bug("FullIndexStopsFollower"),
    "late_registration_locks_out": Bug("LateRegistrationLocksOut"),
    "removed_voter_ack_halts": Bug("RemovedVoterAckHalts"),
    "removed_leader_keeps_leading": Bug("RemovedLeaderKeepsLeading"),
    "unattached_fetch_halts": Bug("UnattachedFetchHalts"),
    "wiped_leader_halts": Bug("WipedLeaderHalts"),
    "lost_bootstrap_records": Bug("LostBootstrapRecords", default_release="4.0.0"),
    "unbounded_partition_count": Bug("UnboundedPartitionCount", default_release="4.1.1"),
    "partition_count_overflow": Bug("PartitionCountOverflow", default_release="4.1.1"),
    "unknown_type_in_snapshot": Bug("GroupConfigLost", older_release="3.9.2"),
    "KAFKA-18106": Bug("DeadBrokerNotFenced", default_release="3.9.0"),
}


def run_in_process_group(command: list[str]) -> int:
    """Kills the command and all its descendants afterwards, even if it crashes or this process is interrupted."""
    with subprocess.Popen(command, start_new_session=True) as process:
        try:
            return process.wait()
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def jars_of(release: str) -> str:
    return subprocess.check_output([HERE.parent / "kafka_jars", release], text=True).strip()


def experiment_command(main_class: str, release: str, directory: Path) -> list[str]:
    """Compiles an experiment with the jars of a release, and returns the command that runs it in the directory."""
    jars = jars_of(release)
    classes = directory / "classes"
    compiler = ["javac", *(f"-J{option}" for option in JVM_OPTIONS), "-proc:none", "-cp", f"{jars}/*"]
    subprocess.check_call([*compiler, "-sourcepath", HERE, "-d", classes, HERE / f"{main_class}.java"])
    print(f"Kafka {release}; data and logs are in {directory}", flush=True)
    options = [
        *JVM_OPTIONS,
        f"-Dlog={directory}/admin.log",
        f"-Dlog4j2.configurationFile={HERE.parent}/log4j2.xml",
        f"-Dlog4j.configuration=file:{HERE.parent}/migration/log4j.properties",  # before Kafka 4.0
    ]
    return ["java", *options, "-cp", f"{classes}:{jars}/*", main_class, str(directory)]


def run(bug: Bug, release: str, directory: Path, workaround: bool) -> int:
    arguments = [jars_of(bug.older_release)] if bug.older_release else ["--workaround"] if workaround else []
    status = run_in_process_group([*experiment_command(bug.main_class, release, directory), *arguments])
    return EXIT_CODES.get(status, INCOMPLETE)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("name", metavar="NAME", choices=BUGS, help="one of %(choices)s")
    parser.add_argument("release", metavar="RELEASE", nargs="?", help="3.9.0 or later (default: an affected release)")
    parser.add_argument(
        "--workaround", action="store_true", help="stale_voter_set: restart the former leader after it has caught up"
    )
    arguments = parser.parse_intermixed_args()
    bug = BUGS[arguments.name]
    if arguments.workaround and not bug.has_workaround:
        parser.error(f"--workaround does not apply to {arguments.name}")
    if bug.needs_strace and not shutil.which("strace"):
        parser.error(f"{arguments.name} needs strace, which is not on the PATH")
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        directory = Path(tempfile.mkdtemp(prefix=f"{arguments.name}_"))
        return run(bug, arguments.release or bug.default_release, directory, arguments.workaround)
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"{arguments.name}: {error}", file=sys.stderr)
    except KeyboardInterrupt:
        print(f"{arguments.name}: interrupted", file=sys.stderr)
    return INCOMPLETE


if __name__ == "__main__":
    sys.exit(main())
