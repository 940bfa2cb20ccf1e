// The log and the snapshots that survived on the simulator's disk, as the operation Start specifies them.
package org.kraftsim.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.snapshot.Snapshots;

record StoredLog(long startOffset, List<StoredSnapshot> snapshots, ByteBuffer bytes) {
  static StoredLog read(FieldReader in) {
    return new StoredLog(
        in.position().offset(), in.list(() -> new StoredSnapshot(in.position(), in.bytes())), in.bytes());
  }

  Iterable<? extends RecordBatch> batches() {
    return MemoryRecords.readableRecords(bytes.duplicate()).batches();
  }

  /**
   * Writes the files for Kafka's recovery, without indexes, and returns the log end offset. A new segment begins after
   * {@code segmentMs}. Half of the logs end in a torn write, which the recovery must discard.
   */
  long writeTo(Path directory, long segmentMs, Random random) throws IOException {
    for (StoredSnapshot snapshot : snapshots) {
      append(Snapshots.snapshotPath(directory, snapshot.snapshotId()), snapshot.bytes().duplicate());
    }
    long baseOffset = startOffset;
    long endOffset = startOffset;
    long firstTimestamp = 0;
    int first = 0;
    int end = 0;
    int lastSize = 0;
    for (RecordBatch batch : batches()) {
      if (end > first && batch.maxTimestamp() - firstTimestamp > segmentMs) {
        append(segment(directory, baseOffset), bytes.slice(first, end - first));
        baseOffset = batch.baseOffset();
        first = end;
      }
      if (end == first) firstTimestamp = batch.maxTimestamp();
      lastSize = batch.sizeInBytes();
      end += lastSize;
      endOffset = batch.nextOffset();
    }
    append(segment(directory, baseOffset), bytes.slice(first, end - first));
    if (lastSize > 0 && random.nextBoolean()) {
      append(segment(directory, baseOffset), torn(bytes.slice(end - lastSize, lastSize), endOffset, random));
    }
    return endOffset;
  }

  /** A copy of the batch at another offset, of which either the end is missing or the last byte is wrong. */
  private static ByteBuffer torn(ByteBuffer batch, long offset, Random random) {
    int size = batch.remaining();
    ByteBuffer copy = ByteBuffer.allocate(size).put(batch).putLong(0, offset).flip();
    if (random.nextBoolean()) return copy.limit(1 + random.nextInt(size - 1));
    return copy.put(size - 1, (byte) ~copy.get(size - 1));
  }

  private static Path segment(Path directory, long baseOffset) {
    return directory.resolve(String.format("%020d.log", baseOffset));
  }

  private static void append(Path file, ByteBuffer contents) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (contents.hasRemaining()) channel.write(contents);
    }
  }
}
