// Encodes the response to one request of the simulator.
package org.kraftsim.engine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.common.OffsetAndEpoch;

/**
 * An effect is written as {@code effects.begin(kind).i32(a).bytes(b).end()}. No Kafka code may run between begin and
 * end, because it could write a Log effect.
 */
public final class Effects {
  private static final int HEADER_BYTES = 1 + Integer.BYTES;
  private static final int INITIAL_BYTES = 1 << 16;
  private static final int NONE = -1;

  private ByteBuffer out = ByteBuffer.allocate(INITIAL_BYTES).position(Integer.BYTES);
  private int openEffect = NONE;

  public Effects begin(Effect kind) {
    if (openEffect != NONE) throw new HostException("the effect " + kind + " began inside another effect");
    openEffect = out.position();
    reserve(HEADER_BYTES).put((byte) kind.code).putInt(0);
    return this;
  }

  public void end() {
    out.putInt(openEffect + 1, out.position() - openEffect - HEADER_BYTES);
    openEffect = NONE;
  }

  public Effects bool(boolean value) {
    return i8(value ? 1 : 0);
  }

  public Effects i8(int value) {
    reserve(Byte.BYTES).put((byte) value);
    return this;
  }

  public Effects i16(short value) {
    reserve(Short.BYTES).putShort(value);
    return this;
  }

  public Effects i32(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  public Effects i64(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  public Effects uuid(Uuid value) {
    return i64(value.getMostSignificantBits()).i64(value.getLeastSignificantBits());
  }

  public Effects position(OffsetAndEpoch value) {
    return i64(value.offset()).i32(value.epoch());
  }

  /** Writes the remaining bytes of {@code value} without consuming them. */
  public Effects bytes(ByteBuffer value) {
    reserve(Integer.BYTES + value.remaining()).putInt(value.remaining()).put(value.duplicate());
    return this;
  }

  public Effects string(String value) {
    return bytes(ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
  }

  /** Reports that Kafka does not behave as a setting requires. */
  public void ignoredSetting(String key, Object value, String observation) {
    begin(Effect.IGNORED_SETTING).string(key + "=" + value + ": " + observation).end();
  }

  /** Drops an effect that an exception has interrupted. */
  void abandonOpenEffect() {
    if (openEffect != NONE) out.position(openEffect);
    openEffect = NONE;
  }

  /** Runs {@code action} and drops its effects. */
  void suppress(Runnable action) {
    int position = out.position();
    action.run();
    out.position(position);
  }

  /** Sends the response and starts the next one. */
  void sendTo(OutputStream pipe) throws IOException {
    out.putInt(0, out.position() - Integer.BYTES);
    pipe.write(out.array(), 0, out.position());
    out.position(Integer.BYTES);
  }

  private ByteBuffer reserve(int bytes) {
    if (out.remaining() < bytes) {
      out = ByteBuffer.allocate(Math.max(2 * out.capacity(), out.position() + bytes)).put(out.flip());
    }
    return out;
  }
}
