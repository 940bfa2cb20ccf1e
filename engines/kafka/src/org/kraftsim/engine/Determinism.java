// Removes the sources of randomness in the JDK that reach Kafka's output. jvm.options has the other half.
package org.kraftsim.engine;

import java.lang.reflect.Field;
import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

final class Determinism {
  private static final String ADVICE = "; start the engine with its jvm.options on a supported JDK";

  private static Random entropy;

  private Determinism() {}

  static void install() {
    pinCollectionSalt();
    Security.insertProviderAt(new SeededProvider(), 1);
    selfTest();
  }

  /** Selects the generator behind {@code UUID.randomUUID}, and so behind Kafka's {@code Uuid.randomUuid}. */
  static void useEntropy(Random source) {
    entropy = source;
  }

  /** The JDK draws the iteration order of Set.of, Set.copyOf and Map.of from the clock when it starts. */
  private static void pinCollectionSalt() {
    try {
      Class<?> collections = Class.forName("java.util.ImmutableCollections");
      overwrite(collections.getDeclaredField("SALT32L"), "putLong", 0L);
      overwrite(collections.getDeclaredField("REVERSE"), "putBoolean", true);
    } catch (ReflectiveOperationException e) {
      throw new HostException("cannot fix the iteration order of immutable sets" + ADVICE, e);
    }
  }

  private static void overwrite(Field constant, String setter, Object value) throws ReflectiveOperationException {
    Class<?> type = Class.forName("jdk.internal.misc.Unsafe");
    Object unsafe = type.getMethod("getUnsafe").invoke(null);
    Object base = type.getMethod("staticFieldBase", Field.class).invoke(unsafe, constant);
    Object offset = type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, constant);
    type.getMethod(setter, Object.class, long.class, constant.getType()).invoke(unsafe, base, offset, value);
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

  private static final class SeededProvider extends Provider {
    private static final long serialVersionUID = 1;

    SeededProvider() {
      super("kraftsim", "1", "Random bytes from the seed of the current node");
      putService(new Service(this, "SecureRandom", "Seeded", SeededRandom.class.getName(), null, null) {
        @Override
        public Object newInstance(Object parameter) {
          return new SeededRandom();
        }
      });
    }
  }

  private static final class SeededRandom extends SecureRandomSpi {
    private static final long serialVersionUID = 1;

    @Override
    protected void engineSetSeed(byte[] seed) {}

    @Override
    protected void engineNextBytes(byte[] bytes) {
      entropy.nextBytes(bytes);
    }

    @Override
    protected byte[] engineGenerateSeed(int size) {
      byte[] seed = new byte[size];
      engineNextBytes(seed);
      return seed;
    }
  }
}
