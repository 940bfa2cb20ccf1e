// The errors whose meaning is known. Any other error is reported as unexplained.
// The first text that occurs in an error's message, its exception or its root cause counts.
#pragma once

#include <string_view>

#include "sim/ops/incident/logs/events.hpp"

namespace kraftsim::incident::error_table {

using enum ErrorKind;

struct KnownError {
  std::string_view text;
  ErrorKind kind;
  std::string_view meaning{};
};

// clang-format off
inline constexpr KnownError kErrors[] = {
    {"OutOfMemoryError", kSerious, "the JVM ran out of memory, and threads may have died"},
    {"insufficient memory for the Java Runtime", kSerious, "the machine has too little memory for the JVM"},
    {"No space left on device", kSerious, "a disk is full"},
    {"not enough space on the disk", kSerious, "a disk is full"},
    {"Too many open files", kSerious, "the process has reached its limit of file descriptors"},
    {"Input/output error", kSerious, "a disk is failing"},
    {"Read-only file system", kSerious, "a file system is read-only"},
    {"Failed to acquire lock on file", kDirectoryInUse, "another process is using the log directory"},
    {"Address already in use", kPortInUse, "another process is listening on the port"},
    {"Cannot assign requested address", kSerious, "a listener's address is not one of this machine"},
    {"being used by another process", kSerious, "Windows does not allow Kafka to rename or delete an open file"},
    {"AccessDeniedException", kSerious, "the process may not access a file; on Windows, because it is open"},
    {"InconsistentClusterIdException", kOtherCluster, "the log directory belongs to another cluster"},
    {"INCONSISTENT_CLUSTER_ID", kSerious, "the nodes were formatted with different cluster ids"},
    {"InconsistentBrokerIdException", kSerious, "the log directory belongs to another broker"},
    {"InconsistentNodeIdException", kSerious, "the log directory belongs to another node"},
    {"No readable meta.properties", kSerious, "the log directory is not formatted"},
    {"No `meta.properties` found", kSerious, "the log directory is not formatted"},
    {"NodeExistsException", kSerious, "a znode exists, usually the broker's own from a session that has not expired"},
    {"event queue overloaded", kSerious, "the controller is too slow to handle heartbeats"},
    {"creating ephemeral at /brokers/ids", kSerious, "the broker's id is registered by another ZooKeeper session"},
    {"A broker is already registered", kSerious, "the broker's id is registered by another ZooKeeper session"},
    {"ZooKeeperClientTimeoutException", kSerious, "the broker could not connect to ZooKeeper in time"},
    {"ZkTimeoutException", kSerious, "the broker could not connect to ZooKeeper in time"},
    {"larger than available brokers", kSerious, "a topic needs more replicas than there are brokers"},
    {"does not meet the required replication factor", kSerious, "a topic needs more replicas than there are brokers"},
    {"ConfigException", kSerious, "the configuration is invalid"},
    {"CorruptRecordException", kSerious, "a log or a request has a corrupt record"},
    {"Severe unrecoverable error", kSerious, "a critical thread of ZooKeeper has died"},
    {"KafkaStorageException", kSerious, "a log directory has failed"},

    {"Uncaught exception", kUnknown, "a thread or a task has ended"},

    {"Invalid configuration, only one server specified", kHarmless, "ZooKeeper runs as a single server"},
    {"Unable to read additional data from client", kHarmless, "a client closed its connection to ZooKeeper"},
    {"InvalidReceiveException", kHarmless, "a client did not speak the Kafka protocol"},
    {"Got user-level KeeperException", kHarmless, "a client's request to ZooKeeper failed, as many do routinely"},
    {"has failed, removing it from the group", kHarmless, "a consumer left its group without notice"},
    {"to exist, but it was missing. Creating", kHarmless, "a broker became a replica of an existing partition"},
    {"Len error", kHarmless, "a client did not speak the ZooKeeper protocol"},

    {"Error parsing request header", kSymptom, "a client sent a malformed request"},
    {"NotEnoughReplicas", kSymptom, "a partition has fewer in-sync replicas than min.insync.replicas"},
    {"Exceptionally slow controller event", kSymptom, "the controller was slow"},
    {"OutOfOrderSequenceException", kSymptom, "a producer's batch arrived out of order, as after a change of leader"},
    {"UnknownHostException", kSymptom, "a host name did not resolve"},
    {"UnresolvedAddressException", kSymptom, "a host name did not resolve"},
    {"Unable to resolve address", kSymptom, "a host name did not resolve"},
    {"could not be established", kSymptom, "a peer is down or unreachable"},
    {"marked as failed", kSymptom, "a follower has stopped fetching a partition, as it does at a change of leader"},
    {"This error may be returned transiently", kSymptom},
    {"Unable to send a heartbeat", kSymptom, "a broker cannot reach the active controller"},
    {"Unable to open socket to", kSymptom},
    {"Interrupting SendWorker", kSymptom},
    {"Send worker leaving thread", kSymptom},
    {"Exiting JVM with code", kSymptom},
    {"SessionExpiredException", kSymptom},
    {"ZooKeeperClientExpiredException", kSymptom},
    {"SessionTimeoutException", kSymptom},
    {"ControllerMovedException", kSymptom},
    {"StateChangeFailedException", kSymptom},
    {"new leader -1 is unavailable", kSymptom},
    {"NotControllerException", kSymptom},
    {"NotLeader", kSymptom},
    {"UnknownTopicOrPartitionException", kSymptom},
    {"FencedLeaderEpochException", kSymptom},
    {"UnknownLeaderEpochException", kSymptom},
    {"StaleBrokerEpochException", kSymptom},
    {"TimeoutException", kSymptom},
    {"ConnectException", kSymptom},
    {"NoRouteToHostException", kSymptom},
    {"SocketException", kSymptom},
    {"DisconnectException", kSymptom},
    {"EOFException", kSymptom},
    {"EndOfStreamException", kSymptom},
    {"ClosedChannelException", kSymptom},
    {"CancelledKeyException", kSymptom},
    {"InterruptedException", kSymptom},
    {"IOException: Connection", kSymptom},
    {"connection was forcibly closed", kSymptom},
    {"connection was aborted", kSymptom},
    {"IOException: Broken pipe", kSymptom},
    {"IOException: Channel eof", kSymptom},
    {"IOException: Client was shutdown", kSymptom},
    {"ZooKeeperServer not running", kSymptom},
    {"Exception: shutdown ", kSymptom},
};
// clang-format on

}  // namespace kraftsim::incident::error_table
