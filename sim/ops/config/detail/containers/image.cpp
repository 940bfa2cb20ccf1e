// Recognises container images by name, and reads the Kafka release from their tags.
#include "sim/ops/config/detail/containers/image.hpp"

#include <utility>

#include "sim/ops/config/containers/container.hpp"
#include "sim/ops/config/detail/containers/text.hpp"
#include "sim/support/text.hpp"

namespace kraftsim::tools::containers {
namespace {

Image::Product product_of(std::string_view name, std::string_view path) {
  using enum Image::Product;
  if (contains_any(name, {"exporter", "-ui",    "_ui",      "kafkaui",  "console", "manager",    "cmak",   "kafdrop",
                          "akhq",     "kowl",   "registry", "-rest",    "connect", "ksql",       "cruise", "center",
                          "operator", "bridge", "kcat",     "kafkacat", "burrow",  "minion",     "eagle",  "navigator",
                          "monitor",  "mirror", "proxy",    "magic",    "kafkahq", "replicator", "webui",  "client"})) {
    return kTool;
  }
  if (contains_any(name, {"redpanda", "warpstream", "automq", "bufstream", "tansu"}) || contains(path, "warpstream")) {
    return kOtherBroker;
  }
  if (contains_any(name, {"kafka", "cp-server", "confluent-local", "fast-data-dev"})) return kKafka;
  return contains_any(name, {"zookeeper", "k8szk"}) ? kZookeeper : kUnknown;
}

/// Mirrors either keep the vendor's directory or join it to the name, as in "bitnami-kafka".
Image::Vendor vendor_of(const Image& image, std::string_view repository) {
  using enum Image::Vendor;
  const std::string path = "/" + replace_all(replace_all(repository, "-", "/"), "_", "/");
  const auto is = [&](std::string_view vendor) {
    const auto has = [&](std::string_view name) {
      return path.ends_with("/" + std::string(vendor) + "/" + std::string(name));
    };
    return has("kafka") || has("kafka/native") || has("zookeeper");
  };
  for (const std::string_view name : {"/cp/kafka", "/cp/server", "/cp/enterprise/kafka", "/cp/zookeeper"}) {
    if (path.ends_with(name)) return kConfluent;
  }
  if (path.ends_with("/confluent/local")) return kConfluentLocal;
  if (is("bitnami") || is("bitnamilegacy") || is("bitnamisecure") || is("soldevelo") ||
      (is_one_of(image.name, {"kafka", "zookeeper"}) && contains(image.tag, "-debian-"))) {
    return kBitnami;
  }
  if (is("wurstmeister")) return kWurstmeister;
  if (is("debezium")) return kDebezium;
  if (is("strimzi") || (image.name == "kafka" && contains(image.tag, "-kafka-"))) return kStrimzi;
  if (is("ubuntu")) return kUbuntu;
  if (path.ends_with("/bashj79/kafka/kraft")) return kSingleKraft;
  if (is("spotify")) return kSpotify;
  if (is("obsidiandynamics") || image.name == "fast-data-dev" || path.ends_with("/johnnypark/kafka/zookeeper")) {
    return kSingleZookeeper;
  }
  const bool is_official = image.name == "zookeeper" && (repository == "zookeeper" || is("library") || is("docker.io"));
  return is("apache") || is_official ? kApache : kUnknown;
}

/// Debezium's tags are its own versions. Source: debezium/container-images, KAFKA_VERSION in kafka/*/Dockerfile.
std::optional<Release> release_in_debezium(std::string_view tag) {
  constexpr std::pair<std::string_view, std::string_view> kReleases[] = {
      {"0.7", "1.0"}, {"0.8", "1.1"}, {"0.9", "2.2"}, {"0.10", "2.3"}, {"1.0", "2.4"}, {"1.1", "2.4"},
      {"1.2", "2.5"}, {"1.3", "2.6"}, {"1.4", "2.6"}, {"1.5", "2.7"},  {"1.6", "2.7"}, {"1.7", "2.8"},
      {"1.8", "3.0"}, {"1.9", "3.2"}, {"2.0", "3.3"}, {"2.1", "3.3"},  {"2.2", "3.4"}, {"2.3", "3.4"},
      {"2.4", "3.5"}, {"2.5", "3.6"}, {"2.6", "3.7"}, {"2.7", "3.7"},  {"3.0", "3.9"}, {"3.1", "3.9"},
      {"3.2", "4.0"}, {"3.3", "4.1"}, {"3.4", "4.1"}, {"3.5", "4.2"},  {"3.6", "4.3"}, {"3.7", "4.3"}};
  const std::optional<Release> version = parse_release(tag, {});
  for (const auto& [debezium, kafka] : kReleases) {
    if (version && version->series() == debezium) {
      return parse_release(kafka, Origin::assumed("the Kafka release in the last image of this Debezium series"));
    }
  }
  return std::nullopt;
}

/// "2.13-3.4.0" is Kafka 3.4.0 for Scala 2.13.
std::string_view without_scala_version(std::string_view tag) {
  for (const std::string_view scala : {"2.10", "2.11", "2.12", "2.13"}) {
    if (tag.starts_with(scala)) return tag.substr(std::min(tag.find_first_of("-_"), tag.size() - 1) + 1);
  }
  return tag;
}

}  // namespace

bool is_kafka_release(const Release& release) {
  // For each major version, one digit per minor version: its last patch release, or a bound while it is maintained.
  constexpr std::string_view kLastPatch[] = {"--------2020", "21", "112111322", "2232122213", "3333333333"};
  if (release.major < 0 || release.major >= std::ssize(kLastPatch)) return false;
  const std::string_view series = kLastPatch[release.major];
  return release.minor >= 0 && release.minor < std::ssize(series) &&
         release.patch.value_or(0) <= series[static_cast<std::size_t>(release.minor)] - '0';
}

std::string Image::owner() const {
  switch (vendor) {
    case Vendor::kApache: return product == Product::kZookeeper ? "the ZooKeeper image" : "the Apache Kafka image";
    case Vendor::kConfluent:
    case Vendor::kConfluentLocal: return "the Confluent image";
    case Vendor::kBitnami: return "the Bitnami image";
    case Vendor::kWurstmeister: return "the wurstmeister image";
    case Vendor::kDebezium: return "the Debezium image";
    case Vendor::kStrimzi: return "the Strimzi image";
    default: return "the image";
  }
}

bool Image::is_named_kafka() const {
  const std::string_view stem = std::string_view(name).substr(0, name.find_last_not_of("0123456789-_") + 1);
  return is_one_of(stem, {"kafka", "kafka-kraft", "kraft-kafka", "kafka-broker", "kafka-server", "docker-kafka",
                          "kubernetes-kafka", "k8skafka"});
}

std::string Image::home() const {
  if (vendor == Vendor::kBitnami) return "/opt/bitnami/kafka";
  return vendor == Vendor::kDebezium ? "/kafka" : "/opt/kafka";
}

std::optional<Release> Image::release(const Origin& origin) const {
  if (product != Product::kKafka || is_unknown(tag)) return std::nullopt;
  if (vendor == Vendor::kConfluent || vendor == Vendor::kConfluentLocal) return release_of_confluent(tag, origin);
  if (vendor == Vendor::kDebezium) return release_in_debezium(tag);
  constexpr std::string_view kMarker = "kafka-";
  if (const std::size_t at = tag.rfind(kMarker); at != std::string::npos) {
    const auto named = parse_release(without_scala_version(std::string_view(tag).substr(at + kMarker.size())), origin);
    return named && is_kafka_release(*named) ? named : std::nullopt;
  }
  if (vendor == Vendor::kStrimzi || name == "kafka-zookeeper") return std::nullopt;
  if (vendor == Vendor::kWurstmeister && is_one_of(tag, {"", "latest"})) {
    return parse_release("2.8.1", Origin::assumed("the last release of an image that is no longer updated"));
  }
  if (vendor == Vendor::kSpotify) {  // spotify/docker-kafka, kafka/Dockerfile
    return parse_release("0.10.1", Origin::assumed("the last release of an image that is no longer updated"));
  }
  if (vendor == Vendor::kBitnami && is_one_of(tag, {"2", "3"})) {
    return parse_release(tag == "2" ? "2.8" : "3.9",
                         Origin::assumed("the last release of the major version in the tag"));
  }
  const std::string_view version = without_scala_version(tag);
  std::optional<Release> found = parse_release(version.substr(version.starts_with('v') ? 1 : 0), origin);
  if (!found || vendor != Vendor::kUnknown) return found;
  if (!is_kafka_release(*found)) return std::nullopt;
  if (version.size() != tag.size()) return found;
  // Other images can have their own numbering, which usually begins with 0 or 1, or has only two parts.
  if (!is_named_kafka() || found->major < 2 || !found->patch) return std::nullopt;
  found->origin = Origin::assumed("the tag of an unrecognised image is Kafka's release");
  return found;
}

Image identify_image(std::string_view reference) {
  const std::string text = support::lower(reference.substr(0, reference.find('@')));
  const std::size_t colon = text.find(':', text.rfind('/') + 1);
  const std::string repository = text.substr(0, colon);
  Image image{.name = std::string(base_name(repository)),
              .tag = colon == std::string::npos ? "" : text.substr(colon + 1)};
  image.product = product_of(image.name, repository);
  if (image.product == Image::Product::kKafka || image.product == Image::Product::kZookeeper) {
    image.vendor = vendor_of(image, repository);
  }
  return image;
}

}  // namespace kraftsim::tools::containers

namespace kraftsim::tools {

std::optional<Release> release_of_image(std::string_view image, Origin origin) {
  const containers::Image identified = containers::identify_image(image);
  std::optional<Release> release = identified.release(origin);
  if (!release) return std::nullopt;
  if (release->origin.kind != Origin::Kind::kAssumption) {
    release->origin = std::move(origin);
  } else if (identified.vendor == containers::Image::Vendor::kUnknown) {
    return std::nullopt;  // a guess must not take precedence over a Dockerfile or an operator's default
  }
  return release;
}

}  // namespace kraftsim::tools
