// The entry point of the engine: reads requests from standard input and writes responses to standard output.
package org.kraftsim.engine;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

public final class Main {
  private static final int INPUT_BUFFER_BYTES = 1 << 16;

  private Main() {}

  public static void main(String[] args) {
    System.setOut(System.err);
    int status = 0;
    try {
      Determinism.install();
      serve(new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
    } catch (Throwable e) {
      System.err.println("Kafka engine: " + (e instanceof HostException ? e.getMessage() : e));
      Throwable cause = e instanceof HostException ? e.getCause() : e;
      if (cause != null) cause.printStackTrace();
      status = 1;
    }
    Scratch.delete();
    // Threads that Kafka has started must not keep the process alive. Agents write their results in shutdown hooks.
    System.exit(status);
  }

  private static void serve(InputStream input, OutputStream output) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(input, INPUT_BUFFER_BYTES));
    Effects effects = new Effects();
    EffectLogger.attach(effects);
    Engine engine = new Engine(effects);
    byte[] prefix = new byte[Integer.BYTES];
    while (in.readNBytes(prefix, 0, prefix.length) == prefix.length) {
      int length = ByteBuffer.wrap(prefix).getInt();
      if (length < 0) throw new HostException("expected the length of a request, got " + length);
      // Each request has its own array, because Kafka's parsed messages keep references into it.
      byte[] request = in.readNBytes(length);
      if (request.length < length) throw new HostException("standard input ended inside a request");
      engine.handle(new FieldReader(ByteBuffer.wrap(request)));
      effects.sendTo(output);
    }
  }
}
