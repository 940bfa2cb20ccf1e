// Access to Kafka's server module, which the engine runs from Kafka 4.1 on.
package org.kraftsim.engine;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;

/** Uses reflection throughout, because the engine is also built with jars that lack the server. */
public final class ServerClasses {
  private static final Class<?> CONFIG = Reflection.findClass("kafka.server.KafkaConfig");
  private static final boolean AVAILABLE =
      CONFIG != null && Reflection.findClass("org.apache.kafka.server.SimpleApiVersionManager") != null;

  private ServerClasses() {}

  public static boolean areAvailable() {
    return AVAILABLE;
  }

  /** Returns a class that has moved from the Scala package kafka.server to {@code javaPackage}, or will. */
  public static Class<?> named(String javaPackage, String name) {
    return Reflection.requireClass(javaPackage + "." + name, "kafka.server." + name);
  }

  /** Returns a KafkaConfig. A controller and a broker share the keys that the engine uses. */
  public static AbstractConfig config(int id, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("process.roles", "broker");
    all.put("node.id", Integer.toString(id));
    all.put("controller.listener.names", Addresses.LISTENER.value());
    all.put("controller.quorum.bootstrap.servers", "controller:9093");
    try {
      return (AbstractConfig) CONFIG.getConstructor(Map.class, boolean.class).newInstance(all, false);
    } catch (ReflectiveOperationException e) {
      throw new HostException("Kafka rejects the settings of node " + id, e);
    }
  }

  /** Returns a scala.Option, which is empty for null. */
  public static Object option(Object value) {
    return Reflection.invoke(Reflection.findMethod(Reflection.requireClass("scala.Option"), "apply"), null, value);
  }
}
