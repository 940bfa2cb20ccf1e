// Creates and calls Kafka's BrokerLifecycleManager, which is written in Scala up to 4.2 and in Java from 4.3.
package org.kraftsim.engine;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.BrokerRegistrationRequestData.ListenerCollection;

/** Uses reflection throughout, because the engine is also built with jars that lack the server. */
final class LifecycleManager {
  private static final Class<?> MANAGER = ServerClasses.named("org.apache.kafka.server", "BrokerLifecycleManager");

  private final Object manager;

  /** {@code shutdownHook} runs if a failed directory cannot be reported in time. */
  LifecycleManager(AbstractConfig config, NodeClock clock, List<Uuid> directories, Runnable shutdownHook) {
    Constructor<?> constructor = Arrays.stream(MANAGER.getConstructors())
                                     .max(Comparator.comparing(Constructor::getParameterCount))
                                     .orElseThrow();
    Class<?>[] types = constructor.getParameterTypes();
    try {
      Object hook = Interceptor.wrap(types[4], null, call -> {
        shutdownHook.run();
        return null;
      });
      Supplier<Boolean> cordonsDirectories = () -> false;
      Object[] arguments = {config, clock, "", directoriesAs(types[3], directories), hook, cordonsDirectories};
      manager = constructor.newInstance(Arrays.copyOf(arguments, types.length));
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      throw new HostException("cannot create Kafka's BrokerLifecycleManager", e);
    }
  }

  SteppedEventQueue takeOverQueue(NodeClock clock) {
    return new SteppedEventQueue(manager, "eventQueue", clock);
  }

  void start(LongSupplier appliedOffset, ControllerChannel channel, String clusterId, ListenerCollection listeners,
      OptionalLong previousEpoch) {
    Method start = Reflection.findMethod(MANAGER, "start");
    Class<?>[] types = start.getParameterTypes();
    Object channelManager = channel.asManager(types[1]);
    Object offsets = Interceptor.wrap(types[0], null, call -> appliedOffset.getAsLong());
    Reflection.invoke(start, manager, offsets, channelManager, clusterId, listeners, Map.of(), previousEpoch);
  }

  Object call(String method, Object... arguments) {
    return Reflection.call(manager, method, arguments);
  }

  /** A map from paths in Java, and an immutable set in Scala. */
  private static Object directoriesAs(Class<?> type, List<Uuid> directories) throws ReflectiveOperationException {
    Map<String, Uuid> byPath = new TreeMap<>();
    for (Uuid directory : directories) byPath.put("/" + directory, directory);
    if (type == Map.class) return byPath;
    Object mutable = Class.forName("scala.jdk.javaapi.CollectionConverters")
                         .getMethod("asScala", Set.class)
                         .invoke(null, Set.copyOf(directories));
    return mutable.getClass().getMethod("toSet").invoke(mutable);
  }
}
