// ProcessTable: the processes of a World, by node id. Every event looks up several, so a look-up is one bounds check
// and one load. An unused id costs one pointer. A copy of the table copies the processes.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "sim/model/world/process.hpp"

namespace kraftsim::world {

class ProcessTable {
 public:
  ProcessTable() = default;
  ProcessTable(const ProcessTable& other) {
    other.for_each([this](const Process& process) { add(process); });
  }
  ProcessTable(ProcessTable&&) noexcept = default;
  ProcessTable& operator=(const ProcessTable& other) { return *this = ProcessTable(other); }
  ProcessTable& operator=(ProcessTable&&) noexcept = default;
  ~ProcessTable() = default;

  Process& add(Process process) {
    ENSURE_GE(process.node.value(), 0);
    const auto index = static_cast<std::size_t>(process.node.value());
    if (index >= by_id_.size()) by_id_.resize(index + 1);
    ENSURE(by_id_[index] == nullptr, "a node is added once");
    by_id_[index] = std::make_unique<Process>(std::move(process));
    return *by_id_[index];
  }

  [[nodiscard]] const Process& at(NodeId node) const {
    const auto index = static_cast<std::size_t>(node.value());
    ENSURE(index < by_id_.size() && by_id_[index] != nullptr, "no such node");
    return *by_id_[index];
  }
  [[nodiscard]] Process& at(NodeId node) { return const_cast<Process&>(std::as_const(*this).at(node)); }

  /// In ascending order of node id.
  template <class F> void for_each(const F& f) const {
    for (const std::unique_ptr<Process>& process : by_id_) {
      if (process != nullptr) f(std::as_const(*process));
    }
  }

 private:
  std::vector<std::unique_ptr<Process>> by_id_;
};

}  // namespace kraftsim::world
