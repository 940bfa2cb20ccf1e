// The records that clients write. Each has a unique key, so that a batch can be recognised on any replica.
package org.kraftsim.engine.replication;

import java.nio.ByteBuffer;
import java.util.Random;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

final class TestRecords {
  private static final int MAX_VALUE_BYTES = 64;
  private static final int IDEMPOTENT_RECORDS = 3;

  private TestRecords() {}

  static MemoryRecords batch(Random random, long timeMs, int count) {
    return MemoryRecords.withRecords(Compression.NONE, records(random, timeMs, count));
  }

  /** The next batch of an idempotent producer, or a retry of its last one. Its sequence number determines its keys. */
  static MemoryRecords idempotentBatch(Random random, long timeMs, ObservedLog log) {
    long producer = random.nextInt(3);
    int step = random.nextInt(3) == 0 ? 0 : IDEMPOTENT_RECORDS;
    int sequence = log.lastOf(producer).map(last -> last.sequence() + step).orElse(0);
    SimpleRecord[] records = records(new Random(producer << Integer.SIZE | sequence), timeMs, IDEMPOTENT_RECORDS);
    return MemoryRecords.withIdempotentRecords(Compression.NONE, producer, (short) 0, sequence, records);
  }

  /** A hash of the keys and values, which a broker must not change. */
  static long identityOf(RecordBatch batch) {
    long hash = 0;
    for (var record : batch) hash = 31 * hash + record.key().getLong() + record.value().hashCode();
    return hash;
  }

  private static SimpleRecord[] records(Random random, long timeMs, int count) {
    SimpleRecord[] records = new SimpleRecord[count];
    for (int i = 0; i < count; i++) {
      byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array();
      records[i] = new SimpleRecord(timeMs, key, new byte[random.nextInt(MAX_VALUE_BYTES)]);
    }
    return records;
  }
}
