// A complete snapshot, in memory.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.ControlRecordUtils;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedRecords;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;

record StoredSnapshot(OffsetAndEpoch snapshotId, ByteBuffer bytes) implements RawSnapshotReader {
  @Override
  public long sizeInBytes() {
    return bytes.remaining();
  }

  @Override
  public UnalignedRecords slice(long position, int size) {
    int start = Math.toIntExact(position);
    if (start < 0 || start > bytes.remaining() || size < 0) {
      throw new IllegalArgumentException("Invalid slice of " + size + " bytes at " + start + " of " + snapshotId);
    }
    return new UnalignedMemoryRecords(bytes.slice(start, Math.min(size, bytes.remaining() - start)));
  }

  @Override
  public Records records() {
    return MemoryRecords.readableRecords(bytes.duplicate());
  }

  long lastContainedLogTimestamp() {
    var header = records().records().iterator().next();
    return ControlRecordUtils.deserializeSnapshotHeaderRecord(header).lastContainedLogTimestamp();
  }
}
