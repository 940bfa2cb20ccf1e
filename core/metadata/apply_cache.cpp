// The history that a batch would produce is known without applying it, so a replay can skip to a cached image.
#include "core/metadata/apply_cache.hpp"

namespace kraft::metadata {

Ref<Image> ApplyCache::replay(const Ref<Image>& image, std::span<const records::BatchRef> batches) {
  Ref<Image> next = image;
  std::size_t applied = 0;
  std::uint64_t history = image->history;
  for (std::size_t i = 0; i < batches.size(); ++i) {
    if (const Entry* const entry = find(history, batches[i])) {
      next = entry->after;
      applied = i + 1;
    }
    history = extend(history, *batches[i]);
  }
  if (applied == batches.size()) return next;
  for (const records::BatchRef& batch : batches.subspan(applied)) {
    history = next->history;
    next = metadata::apply(std::move(next), *batch);
  }
  return keep({.history = history, .batch = batches.back(), .after = std::move(next)});
}

void ApplyCache::drop_unused_far_from(Offset end) {
  constexpr std::int64_t kMostRecordsBehind = 50'000;
  const auto is_dropped = [&](const Ref<Image>& image) {
    return image != nullptr && image->use_count() == 1 && end - image->end_offset > kMostRecordsBehind;
  };
  for (Entry& entry : entries_) {
    if (is_dropped(entry.after)) entry = {};
  }
  if (is_dropped(loaded_)) {
    loaded_.reset();
    loaded_from_.reset();
  }
}

}  // namespace kraft::metadata
