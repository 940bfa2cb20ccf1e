// What swarms and explorations have in common: their results are sums over parts (sim/swarm/parts.hpp).
// Their pieces all have the point 0.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/experiment/kept_runs.hpp"
#include "sim/search/search.hpp"
#include "sim/swarm/parts.hpp"

namespace kraftsim::search {

/// `Parts` is a PartList with `add`, and `kParsePart` is the inverse of its `part_text`.
template <class Parts, auto kParsePart> class PartSearch : public Search {
 public:
  [[nodiscard]] const Parts& parts() const { return parts_; }
  /// All results so far, as `restore` takes them.
  [[nodiscard]] std::vector<std::string> lines() const { return lines_of(parts_); }

  [[nodiscard]] std::uint64_t count(const Pieces& pieces) const final {
    std::uint64_t total = 0;
    for (const Piece& piece : pieces) total += piece.count();
    return total;
  }
  [[nodiscard]] Pieces planned(report::Shard shard = {}) const final { return shard_of(1, positions_, shard); }
  [[nodiscard]] Pieces missing(const Pieces& wanted) const final {
    Pieces gaps;
    for (const Piece& piece : wanted) {
      for (const auto& [first, end] : parts_.missing({piece.first, piece.end})) gaps.push_back({0, first, end});
    }
    return gaps;
  }
  [[nodiscard]] bool has_stopped_at_failure() const final { return parts_.has_ended(); }

  [[nodiscard]] std::vector<std::string> take_unsaved() final { return lines_of(std::exchange(unsaved_, empty_)); }
  void restore(const Header&, const SavedLines& saved) final {
    saved([this](std::string_view text) { parts_.add(kParsePart(report::without_checksum(text))); });
  }

 protected:
  /// `empty` has no results.
  explicit PartSearch(const Parts& empty) : empty_(empty), parts_(empty), unsaved_(empty), positions_(empty.end()) {}

  /// The positions from the first of the pieces to the last.
  [[nodiscard]] static scenario::Positions span_of(const Pieces& pieces) {
    return pieces.empty() ? scenario::Positions{} : scenario::Positions{pieces.front().first, pieces.back().end};
  }
  /// For `run` to add to. It passes each new part to `keep_unsaved` too.
  [[nodiscard]] Parts& mutable_parts() { return parts_; }
  template <class Part> void keep_unsaved(const Part& part, const Execution& execution) {
    if (execution.keeps_unsaved) unsaved_.add(part);
  }

 private:
  [[nodiscard]] static std::vector<std::string> lines_of(const Parts& parts) {
    std::vector<std::string> all;
    for (const auto& [first, part] : parts.by_position()) all.push_back(report::with_checksum(part_text(part)));
    return all;
  }

  Parts empty_;
  Parts parts_;
  Parts unsaved_;
  std::uint64_t positions_;
};

}  // namespace kraftsim::search
