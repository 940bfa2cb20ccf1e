// Passes records through the Raft client as bytes, for nodes whose controller runs in the simulator.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.server.common.serialization.RecordSerde;

final class OpaqueSerde implements RecordSerde<ByteBuffer> {
  @Override
  public int recordSize(ByteBuffer record, ObjectSerializationCache cache) {
    return record.remaining();
  }

  @Override
  public void write(ByteBuffer record, ObjectSerializationCache cache, Writable out) {
    out.writeByteBuffer(record.duplicate());
  }

  @Override
  public ByteBuffer read(Readable in, int size) {
    return ByteBuffer.wrap(in.readArray(size));
  }
}
