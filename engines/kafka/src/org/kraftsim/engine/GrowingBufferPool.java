// Supplies the buffers in which the Raft client builds batches.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;

/**
 * The client asks for 8 MiB per batch. Its builders write through a stream that grows on demand and take the size limit
 * from a separate parameter, so a small buffer gives the same batches. Buffers are not reused.
 */
final class GrowingBufferPool implements MemoryPool {
  private static final int INITIAL_BYTES = 1024;

  @Override
  public ByteBuffer tryAllocate(int sizeBytes) {
    return ByteBuffer.allocate(Math.min(sizeBytes, INITIAL_BYTES));
  }

  @Override
  public void release(ByteBuffer buffer) {}

  @Override
  public long size() {
    return Long.MAX_VALUE;
  }

  @Override
  public long availableMemory() {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean isOutOfMemory() {
    return false;
  }
}
