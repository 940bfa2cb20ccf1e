// A container as Docker Compose or Kubernetes would start it, and the node that it runs.
// Compose files and Kubernetes workloads share this form, so the rules of each image exist once.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/ops/config/deployment.hpp"
#include "sim/ops/input_text.hpp"

namespace kraftsim::tools {

/// What is mounted at a path of a container.
struct Volume {
  enum class Kind : std::uint8_t {
    kOrdinary,    // all containers that mount it see the same files
    kOfMachine,   // each machine has its own, and the input does not say which containers share a machine
    kFollowsPod,  // like kOfMachine, but the pod can move to another machine and leave its files behind
    kUnread,      // a driver or type whose durability and sharing are not known
  };
  Origin origin{};
  std::string storage{};  // an absolute path in one tree of all volumes, such as "/claim/data-kafka-0"
  Kind kind = Kind::kOrdinary;
  bool is_read_only = false;
};

/// One replica, with the orchestrator's own substitutions already applied.
struct Container {
  std::string name{};  // of the service or pod; it becomes part of Node::from
  Origin origin{};
  std::string image{};  // empty if it is built locally
  Origin image_origin{};
  /// A value that the input does not contain (a Secret, the pod's address) is the placeholder "${NAME}".
  Properties environment{};
  std::vector<std::string> entrypoint{};  // empty: the image's own
  std::vector<std::string> command{};     // the arguments of the entrypoint; empty: the image's own
  Origin command_origin{};
  std::string hostname{};            // empty if it is generated at run time
  std::vector<std::string> hosts{};  // all names by which other containers can reach it
  std::optional<Origin> ephemeral_storage{};
  NodeRuntime runtime{};

  struct MountedFile {
    Origin mount{};
    std::optional<InputText> content{};  // none: the input does not contain it
    bool is_exact = false;               // the mount names this file, not a directory that might contain it
  };
  /// Looks up an absolute path in the container. Nothing if no mount provides it.
  std::function<std::optional<MountedFile>(const std::string& path)> mounted{};
  /// Kubernetes init containers, in order. They can write files that this container reads.
  std::vector<Container> init{};
  /// The pod's writable volumes: "VOLUME" or "VOLUME/SUBPATH" by absolute mount path, without a trailing slash.
  std::map<std::string, std::string> shared_volumes{};
  std::string working_directory{};  // empty: the image's own
  /// By the absolute path at which a file or directory is mounted, without a trailing slash.
  std::map<std::string, Volume> mount_points{};
  /// The commands of lifecycle hooks, probes and health checks.
  std::vector<Sourced<std::vector<std::string>>> hooks{};
  bool is_task = false;                    // it accompanies the cluster, as a Job does, and is never taken for a server
  std::vector<std::string> absent_maps{};  // "ConfigMap NAME" for those that it needs and the input lacks
  std::optional<std::int64_t> memory_limit{};  // in bytes
  std::optional<Origin> read_only_root{};      // set if it can write only to its volumes
};

enum class ContainerReading : std::uint8_t {
  kAll,
  kServersOnly,  // the commands of hooks and of other containers are not evaluated
};

/// Adds the Kafka nodes and ZooKeeper servers that the containers run, with their release, and a note for the others.
/// Throws FileError if a container runs a node whose configuration cannot be determined.
void read_containers(const std::vector<Container>& containers, Deployment& deployment,
                     ContainerReading reading = ContainerReading::kAll);

/// The Kafka release in an image's tag. Nothing if the tag does not identify one.
[[nodiscard]] std::optional<Release> release_of_image(std::string_view image, Origin origin);

}  // namespace kraftsim::tools
