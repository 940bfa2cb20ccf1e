// Decodes the fields of one request of the simulator.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.common.OffsetAndEpoch;

public final class FieldReader {
  private final ByteBuffer in;

  FieldReader(ByteBuffer in) {
    this.in = in;
  }

  public boolean bool() {
    return i8() != 0;
  }

  public byte i8() {
    return require(Byte.BYTES).get();
  }

  public short i16() {
    return require(Short.BYTES).getShort();
  }

  public int i32() {
    return require(Integer.BYTES).getInt();
  }

  public long i64() {
    return require(Long.BYTES).getLong();
  }

  public Uuid uuid() {
    return new Uuid(i64(), i64());
  }

  OffsetAndEpoch position() {
    return new OffsetAndEpoch(i64(), i32());
  }

  /** Reads a length or the size of a list. Every element takes at least one byte. */
  public int count() {
    int count = i32();
    require(count);
    return count;
  }

  /** Returns a view of the request, not a copy. */
  public ByteBuffer bytes() {
    int length = count();
    ByteBuffer bytes = in.slice(in.position(), length);
    in.position(in.position() + length);
    return bytes;
  }

  public String string() {
    return StandardCharsets.UTF_8.decode(bytes()).toString();
  }

  public <T> List<T> list(Supplier<T> element) {
    int count = count();
    List<T> elements = new ArrayList<>(count);
    while (elements.size() < count) elements.add(element.get());
    return elements;
  }

  public Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>();
    for (int count = count(); count > 0; count--) settings.put(string(), string());
    return settings;
  }

  void expectEnd() {
    if (in.hasRemaining()) throw new HostException("a request has " + in.remaining() + " bytes after its last field");
  }

  private ByteBuffer require(int bytes) {
    if (bytes < 0 || bytes > in.remaining()) {
      throw new HostException("expected " + bytes + " more bytes in a request, found " + in.remaining());
    }
    return in;
  }
}
