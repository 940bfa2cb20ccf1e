// The parts that the outputs of kafka-topics and kafka-configs have in common.
// Their readers are declared in readers.hpp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/ops/config/deployment.hpp"

namespace kraftsim::tools::describe {

/// The length of the configuration key in "key=..."; 0 if the text does not start like that.
[[nodiscard]] std::size_t key_length(std::string_view text);

/// Splits "a=1,b=x,y,c={"k":1,"l":2}" into keys and values. The tools do not escape the commas in values.
[[nodiscard]] std::vector<std::pair<std::string_view, std::string_view>> split_configs(std::string_view text);

/// Throws FileError for a min.insync.replicas that is not a positive integer.
void set_topic_config(Deployment::Topic& topic, std::string_view key, std::string_view value, const Origin& origin);

/// Records a broker id. Throws FileError beyond kMaxDeployedNodes.
void add_known_broker(Deployment& deployment, std::int32_t id, const InputText& file, int line);

/// Collects the occurrences of one remark, so that it becomes one note however many topics it applies to.
class Occurrences {
 public:
  /// `name` must be safe to print.
  void add(std::string_view name, int line);
  /// Adds nothing if there was no occurrence.
  void report(Note::Kind kind, std::string text, const InputText& file, Deployment& deployment,
              bool withholds_pass = false) const;

 private:
  std::vector<std::string> first_names_;
  bool has_more_ = false;
  int first_line_ = 0;
};

}  // namespace kraftsim::tools::describe
