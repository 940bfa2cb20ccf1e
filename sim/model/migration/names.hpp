// Names: between the znodes of core/metadata, which have names, and those of sim/model/zookeeper, which have numbers.
// It must not know who asks for what.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/metadata/znode.hpp"
#include "sim/model/zookeeper/ensemble/transaction.hpp"

namespace kraftsim::data {
class DataPlane;
}

namespace kraftsim::migration {

class Names {
 public:
  /// The data plane numbers the topics.
  explicit Names(kraftsim::data::DataPlane& plane);
  void attach(kraftsim::data::DataPlane& plane) { data_ = &plane; }

  /// A topic's number; a new one if nobody has named it before.
  [[nodiscard]] zookeeper::TopicNumber topic(const std::string& name);
  /// None: nobody has.
  [[nodiscard]] std::optional<zookeeper::TopicNumber> find_topic(const std::string& name) const;
  [[nodiscard]] const std::string& topic(zookeeper::TopicNumber number) const;
  /// Of a topic that ZooKeeper's controller made, which the simulator gives no id.
  [[nodiscard]] static kraft::TopicId id_of(zookeeper::TopicNumber number);

  [[nodiscard]] zookeeper::Request request(const kraft::metadata::ZnodeRequest& request);
  [[nodiscard]] kraft::metadata::ZnodeAnswer answer(const kraft::metadata::ZnodeRequest& asked,
                                                    const zookeeper::Result& result) const;
  [[nodiscard]] const std::string& setting(std::int32_t number) const {
    return settings_.at(static_cast<std::size_t>(number) - 1);
  }

 private:
  [[nodiscard]] zookeeper::Path path(const kraft::metadata::Znode& znode);
  [[nodiscard]] kraft::metadata::ZnodeData data(const zookeeper::Path& path, const zookeeper::DataRef& data) const;
  [[nodiscard]] std::int32_t setting_number(const std::string& name);

  kraftsim::data::DataPlane* data_;
  std::vector<std::string> settings_;  // by number, from 1
  std::map<std::string, std::int32_t> setting_numbers_;
};

}  // namespace kraftsim::migration
