// The record batches of a log, in memory and ordered by offset.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

final class BatchList {
  private record Entry(long baseOffset, long endOffset, byte[] bytes) {}

  private final List<Entry> entries = new ArrayList<>();
  private long startOffset;
  private long endOffset;
  private long sizeInBytes;

  long startOffset() {
    return startOffset;
  }

  long endOffset() {
    return endOffset;
  }

  long sizeInBytes() {
    return sizeInBytes;
  }

  /** Appends a copy of the batch and returns its bytes. */
  ByteBuffer append(RecordBatch batch) {
    ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
    batch.writeTo(bytes);
    endOffset = batch.nextOffset();
    entries.add(new Entry(batch.baseOffset(), endOffset, bytes.array()));
    sizeInBytes += bytes.capacity();
    return bytes.flip();
  }

  /** Returns the base offset of the batch that contains {@code offset}, or the end offset if there is none. */
  long baseOffsetOf(long offset) {
    int index = indexOf(offset);
    return index < entries.size() ? entries.get(index).baseOffset() : endOffset;
  }

  /** Returns whole batches from {@code offset} up to {@code limitOffset}. The first may exceed {@code maxBytes}. */
  MemoryRecords read(long offset, long limitOffset, int maxBytes) {
    int first = indexOf(offset);
    int last = first;
    long size = 0;
    for (; last < entries.size() && entries.get(last).endOffset() <= limitOffset; last++) {
      int batchSize = entries.get(last).bytes().length;
      if (last > first && size + batchSize > maxBytes) break;
      size += batchSize;
    }
    if (last == first) return MemoryRecords.EMPTY;
    ByteBuffer bytes = ByteBuffer.allocate((int) size);
    for (int index = first; index < last; index++) bytes.put(entries.get(index).bytes());
    return MemoryRecords.readableRecords(bytes.flip());
  }

  /** Removes the batch that contains {@code offset} and all later ones. */
  void truncateFromEnd(long offset) {
    endOffset = baseOffsetOf(offset);
    remove(indexOf(offset), entries.size());
  }

  void truncateFromStart(long offset) {
    remove(0, indexOf(offset));
    startOffset = offset;
  }

  void resetTo(long offset) {
    remove(0, entries.size());
    startOffset = offset;
    endOffset = offset;
  }

  private void remove(int from, int to) {
    List<Entry> removed = entries.subList(from, to);
    for (Entry entry : removed) sizeInBytes -= entry.bytes().length;
    removed.clear();
  }

  /** Returns the index of the first batch that ends after {@code offset}. */
  private int indexOf(long offset) {
    int low = 0;
    int high = entries.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (entries.get(middle).endOffset() > offset) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
