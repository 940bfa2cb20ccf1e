// The start offset of each leader epoch in a log, with the rules of Kafka's LeaderEpochFileCache.
package org.kraftsim.engine;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.apache.kafka.server.common.OffsetAndEpoch;

final class EpochIndex {
  private final TreeMap<Integer, Long> startOffsets = new TreeMap<>();

  OptionalInt latestEpoch() {
    return startOffsets.isEmpty() ? OptionalInt.empty() : OptionalInt.of(startOffsets.lastKey());
  }

  /** Records that {@code epoch} has a record at {@code offset}, and drops the entries that contradict this. */
  void assign(int epoch, long offset) {
    Map.Entry<Integer, Long> latest = startOffsets.lastEntry();
    if (latest != null && latest.getKey() == epoch && latest.getValue() <= offset) return;
    startOffsets.tailMap(epoch, true).clear();
    truncateFromEnd(offset);
    startOffsets.put(epoch, offset);
  }

  /** Returns the largest epoch up to {@code epoch} with its end offset, or nothing if the log does not reach it. */
  Optional<OffsetAndEpoch> endOf(int epoch, long logEndOffset) {
    if (epoch < 0 || startOffsets.isEmpty() || epoch > startOffsets.lastKey()) return Optional.empty();
    Map.Entry<Integer, Long> next = startOffsets.higherEntry(epoch);
    Integer floor = startOffsets.floorKey(epoch);
    long endOffset = next == null ? logEndOffset : next.getValue();
    return Optional.of(new OffsetAndEpoch(endOffset, floor == null ? epoch : floor));
  }

  void truncateFromEnd(long endOffset) {
    while (!startOffsets.isEmpty() && startOffsets.lastEntry().getValue() >= endOffset) startOffsets.pollLastEntry();
  }

  void truncateFromStart(long startOffset) {
    Integer epochAtStart = null;
    while (!startOffsets.isEmpty() && startOffsets.firstEntry().getValue() <= startOffset) {
      epochAtStart = startOffsets.pollFirstEntry().getKey();
    }
    if (epochAtStart != null) startOffsets.put(epochAtStart, startOffset);
  }

  void clear() {
    startOffsets.clear();
  }
}
