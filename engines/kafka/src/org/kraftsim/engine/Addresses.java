// The network addresses of simulated nodes. Host names are never resolved.
package org.kraftsim.engine;

import java.net.InetSocketAddress;
import java.util.Map;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.raft.Endpoints;

public final class Addresses {
  public static final ListenerName LISTENER = new ListenerName("CONTROLLER");
  public static final ListenerName BROKER_LISTENER = new ListenerName("PLAINTEXT");
  public static final int BROKER_PORT = 9092;
  private static final String HOST_PREFIX = "controller-";
  private static final int PORT = 9093;

  private Addresses() {}

  public static InetSocketAddress of(int node) {
    return InetSocketAddress.createUnresolved(HOST_PREFIX + node, PORT);
  }

  public static String ofBroker(int node) {
    return "broker-" + node;
  }

  static Endpoints listenersOf(int node) {
    return Endpoints.fromInetSocketAddresses(Map.of(LISTENER, of(node)));
  }

  static int nodeAt(String host) {
    if (!host.startsWith(HOST_PREFIX)) throw unknownHost(host);
    try {
      return Integer.parseInt(host, HOST_PREFIX.length(), host.length(), 10);
    } catch (NumberFormatException e) {
      throw unknownHost(host);
    }
  }

  private static HostException unknownHost(String host) {
    return new HostException("expected a host name such as " + HOST_PREFIX + "1, got '" + host + "'");
  }
}
