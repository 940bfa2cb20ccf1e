// What swarms and explorations have in common: their results are sums over parts (sim/analysis/swarm/parts.hpp).
// Their pieces all have the point 0.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/analysis/search/search.hpp"
#include "sim/analysis/swarm/parts.hpp"

namespace kraftsim::search {

/// `Parts` is a PartList with `add`, and `kParsePart` is the inverse of its `saved_part`.
template <class Parts, auto kParsePart> class PartSearch : public Search {
 public:
  [[nodiscard]] const Parts& parts() const { return parts_; }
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

  [[nodiscard]] std::vector<Document> take_unsaved() final {
    std::vector<Document> all;
    for (const auto& [first, part] : unsaved_.by_position()) all.push_back(saved_part(part));
    unsaved_ = empty_;
    return all;
  }
  void save(const ResultReader& add) const final {
    for (const auto& [first, part] : parts_.by_position()) add(saved_part(part));
  }
  void restore(const SavedResults& results) final {
    results([this](const Document& part) { parts_.add(kParsePart(part)); });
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
  Parts empty_;
  Parts parts_;
  Parts unsaved_;
  std::uint64_t positions_;
};

}  // namespace kraftsim::search
