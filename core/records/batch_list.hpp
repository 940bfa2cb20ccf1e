// BatchList: the record batches of a fetch response, a log append or a commit notification.
// Most lists hold at most one batch, which is stored without an allocation. Moving a list copies four words.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <utility>
#include <vector>

#include "core/records/record.hpp"

namespace kraft::records {

class BatchList {
 public:
  BatchList() = default;
  BatchList(std::initializer_list<BatchRef> batches) {
    for (const BatchRef& batch : batches) push_back(batch);
  }
  BatchList(std::vector<BatchRef> batches) : several_(std::move(batches)) {}

  /// `batch` must not be null.
  void push_back(BatchRef batch) {
    if (empty()) {
      only_.swap(batch);
      return;
    }
    if (only_) several_.push_back(std::move(only_));
    several_.push_back(std::move(batch));
  }

  [[nodiscard]] bool empty() const { return !only_ && several_.empty(); }
  [[nodiscard]] std::size_t size() const { return only_ ? 1 : several_.size(); }
  [[nodiscard]] const BatchRef* begin() const { return only_ ? &only_ : several_.data(); }
  [[nodiscard]] const BatchRef* end() const { return begin() + size(); }
  [[nodiscard]] const BatchRef& front() const { return *begin(); }
  [[nodiscard]] const BatchRef& back() const { return *(end() - 1); }

 private:
  // At least one of the two is empty.
  BatchRef only_;
  std::vector<BatchRef> several_;
};

}  // namespace kraft::records
