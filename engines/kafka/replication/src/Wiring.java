// Constructs Kafka's classes, whose parameters differ between releases, without the parts that brokers do not run.
package org.kraftsim.engine.replication;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import kafka.coordinator.transaction.TransactionCoordinator;
import org.kraftsim.engine.Determinism;
import org.kraftsim.engine.HostException;
import org.kraftsim.engine.Interceptor;
import scala.Function0;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

final class Wiring {
  /** TransactionCoordinator is a class, so no proxy can stand for it. It is created without its constructor. */
  static final class NoTransactions extends TransactionCoordinator {
    private NoTransactions() {
      super(null, null, null, null, null, null, null);
    }

    @Override
    public void startup(Function0<Object> partitions, boolean expires) {}

    @Override
    public void onElection(int partition, int epoch) {}

    @Override
    public void onResignation(int partition, Option<Object> epoch) {}
  }

  private Wiring() {}

  /** Calls the longest constructor. Each parameter gets the first part of its type, or else one that does nothing. */
  static <T> T build(Class<T> type, Object... parts) {
    Constructor<?> longest =
        Collections.max(List.of(type.getConstructors()), Comparator.comparing(Constructor::getParameterCount));
    try {
      return type.cast(
          longest.newInstance(Arrays.stream(longest.getParameterTypes()).map(each -> pick(each, parts)).toArray()));
    } catch (ReflectiveOperationException e) {
      throw new HostException("cannot call " + longest, e);
    }
  }

  /** The elements of a Java or Scala collection. */
  @SuppressWarnings("unchecked")
  static <T> Collection<T> elements(Object collection) {
    if (collection instanceof Collection<?>) return (Collection<T>) collection;
    return CollectionConverters.asJavaCollection((scala.collection.Iterable<T>) collection);
  }

  private static Object pick(Class<?> wanted, Object[] parts) {
    for (Object part : parts) {
      if (wanted.isInstance(part) || (wanted == int.class&& part instanceof Integer)) return part;
    }
    if (wanted == long.class) return 0L;
    if (wanted == Optional.class) return Optional.empty();
    if (wanted == Option.class) return Option.empty();
    if (wanted == TransactionCoordinator.class) return Determinism.unsafe("allocateInstance", NoTransactions.class);
    if (wanted.isInterface()) return Interceptor.wrap(wanted, null, call -> null);
    return wanted.getName().endsWith("Publisher") ? build(wanted, parts) : null;
  }
}
