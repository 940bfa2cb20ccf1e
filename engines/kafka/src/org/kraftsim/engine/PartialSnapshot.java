// A snapshot that is being written or fetched. It reaches the disk only when it is complete.
package org.kraftsim.engine;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.UnalignedMemoryRecords;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotWriter;

final class PartialSnapshot implements RawSnapshotWriter {
  private final OffsetAndEpoch id;
  private final Consumer<StoredSnapshot> onFrozen;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private boolean frozen;

  PartialSnapshot(OffsetAndEpoch id, Consumer<StoredSnapshot> onFrozen) {
    this.id = id;
    this.onFrozen = onFrozen;
  }

  @Override
  public OffsetAndEpoch snapshotId() {
    return id;
  }

  @Override
  public long sizeInBytes() {
    return bytes.size();
  }

  @Override
  public void append(MemoryRecords records) {
    write(records.buffer());
  }

  @Override
  public void append(UnalignedMemoryRecords records) {
    write(records.buffer());
  }

  @Override
  public boolean isFrozen() {
    return frozen;
  }

  @Override
  public void freeze() {
    checkNotFrozen();
    frozen = true;
    onFrozen.accept(new StoredSnapshot(id, ByteBuffer.wrap(bytes.toByteArray())));
  }

  @Override
  public void close() {}

  private void write(ByteBuffer chunk) {
    checkNotFrozen();
    bytes.write(chunk.array(), chunk.arrayOffset() + chunk.position(), chunk.remaining());
  }

  private void checkNotFrozen() {
    if (frozen) throw new IllegalStateException("Snapshot " + id + " is already frozen");
  }
}
