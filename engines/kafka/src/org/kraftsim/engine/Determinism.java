// Removes the sources of randomness in the JDK that reach Kafka's output. jvm.options has the other half.
package org.kraftsim.engine;

import java.lang.reflect.Field;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

public final class Determinism {
  private static final String ADVICE = "; start the engine with its jvm.options on a supported JDK";
  private static final long THREAD_ID = 1; // of the main thread in JDK 17; later JDKs reserve it

  private static Object unsafe;
  private static Random entropy;

  private Determinism() {}

  static void install() {
    unsafe = findUnsafe();
    // The JDK draws the iteration order of Set.of, Set.copyOf and Map.of from the clock when it starts.
    overwrite("java.util.ImmutableCollections", "SALT32L", "putLong", 0L);
    overwrite("java.util.ImmutableCollections", "REVERSE", "putBoolean", true);
    overwrite("java.util.UUID$Holder", "numberGenerator", "putReference", new SeededRandom());
    overwrite("java.util.Collections", "r", "putReference", new KeepsOrder());
    selfTest();
  }

  /** Selects the generator behind {@code UUID.randomUUID}, and so behind Kafka's {@code Uuid.randomUuid}. */
  static void useEntropy(Random source) {
    entropy = source;
  }

  /** Replaces a static final field, which reflection alone cannot do. */
  public static void overwrite(String className, String fieldName, String setter, Object value) {
    try {
      Field constant = Class.forName(className).getDeclaredField(fieldName);
      unsafe(setter, unsafe("staticFieldBase", constant), unsafe("staticFieldOffset", constant), value);
    } catch (ReflectiveOperationException e) {
      throw new HostException("cannot set " + className + "." + fieldName + ADVICE, e);
    }
  }

  /** Determines this thread's draws from ThreadLocalRandom. They depend on its ID, which differs between JDKs. */
  public static void seedThreadLocalRandom() {
    ThreadLocalRandom.current();
    Thread thread = Thread.currentThread();
    unsafe("putLong", thread, unsafe("objectFieldOffset", Thread.class, "tid"), THREAD_ID);
    unsafe("putLong", thread, unsafe("objectFieldOffset", Thread.class, "threadLocalRandomSeed"), entropy.nextLong());
  }

  /** Calls a method of the JDK's internal Unsafe. Of several overloads it calls the one with the most parameters. */
  public static Object unsafe(String method, Object... arguments) {
    return Reflection.call(unsafe, method, arguments);
  }

  private static Object findUnsafe() {
    try {
      return Class.forName("jdk.internal.misc.Unsafe").getMethod("getUnsafe").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new HostException("cannot set the JDK's sources of randomness" + ADVICE, e);
    }
  }

  private static void selfTest() {
    String order = List.of(Set.of(1, 2), Set.of(1, 2, 3, 4, 5, 6, 7), Map.of(1, 0, 2, 0, 3, 0).keySet()).toString();
    String expected = "[[2, 1], [1, 2, 3, 4, 5, 6, 7], [1, 2, 3]]";
    if (!order.equals(expected)) {
      throw new HostException("expected immutable sets in the order " + expected + ", got " + order + ADVICE);
    }
    if (new Object().hashCode() != new Object().hashCode()) {
      throw new HostException("identity hash codes are not constant" + ADVICE);
    }
    useEntropy(new Random(0));
    UUID first = UUID.randomUUID();
    useEntropy(new Random(0));
    if (!first.equals(UUID.randomUUID())) throw new HostException("random UUIDs do not follow the seed" + ADVICE);
  }

  /** The generator with which {@code Collections.shuffle} swaps each element with itself. */
  private static final class KeepsOrder extends Random {
    private static final long serialVersionUID = 1;

    @Override
    public int nextInt(int bound) {
      return bound - 1;
    }
  }

  private static final class SeededRandom extends SecureRandom {
    private static final long serialVersionUID = 1;

    @Override
    public void nextBytes(byte[] bytes) {
      entropy.nextBytes(bytes);
    }
  }
}
