// Passes requests to Kafka's KafkaApis as its socket server does, and collects the bytes of their responses.
package org.kraftsim.engine.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.function.BiConsumer;
import kafka.network.RequestChannel;
import kafka.server.KafkaApis;
import kafka.server.KafkaRequestHandler;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.network.metrics.RequestChannelMetrics;
import org.apache.kafka.server.ApiVersionManager;
import org.apache.kafka.server.FetchManager;
import org.apache.kafka.server.FetchSessionCacheShard;
import org.apache.kafka.server.common.RequestLocal;
import org.kraftsim.engine.Addresses;
import org.kraftsim.engine.Determinism;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.Reflection;
import scala.jdk.javaapi.CollectionConverters;

final class BrokerApis {
  private static final Class<?> REQUEST =
      Reflection.requireClass("org.apache.kafka.network.Request", "kafka.network.RequestChannel$Request");
  private static final RequestChannelMetrics METRICS = new RequestChannelMetrics(ApiMessageType.ListenerType.BROKER);

  private final Timers timers;
  private final KafkaApis apis;

  BrokerApis(BrokerParts parts, String clusterId) {
    timers = parts.timers;
    KafkaRequestHandler.setBypassThreadCheck(true);
    var shards = List.of(new FetchSessionCacheShard(1000, 120_000, Integer.MAX_VALUE, 0));
    Class<?> cache = Reflection.requireClass(
        "org.apache.kafka.server.FetchSession$FetchSessionCache", "kafka.server.FetchSessionCache");
    Object sessions = Wiring.build(cache, shards, CollectionConverters.asScala(shards).toSeq());
    apis = Wiring.build(KafkaApis.class, new RequestChannel(1, parts.clock, METRICS), parts.replicas, parts.id,
        parts.config, parts.cache, parts.metrics, parts.quotas, parts.stats, clusterId, parts.clock,
        Wiring.build(FetchManager.class, parts.clock, sessions, shards.get(0)),
        Interceptor.wrap(ApiVersionManager.class, null, isEnabled -> true));
    apis.close(); // ends only the thread of the purgatory for ACLs
  }

  /** {@code onResponse} runs after Kafka's code has returned, with the response and its bytes. */
  void serve(ByteBuffer bytes, BiConsumer<AbstractResponse, ByteBuffer> onResponse) {
    RequestContext context =
        new RequestContext(RequestHeader.parse(bytes), "", InetAddress.getLoopbackAddress(), KafkaPrincipal.ANONYMOUS,
            Addresses.BROKER_LISTENER, SecurityProtocol.PLAINTEXT, ClientInformation.EMPTY, true) {
          @Override
          public Send buildResponseSend(AbstractResponse response) {
            Send send = super.buildResponseSend(response);
            ByteBuffer sent = bytesOf(send);
            timers.soon(() -> onResponse.accept(response, sent));
            return send;
          }
        };
    Determinism.seedThreadLocalRandom(); // for the ID of a fetch session
    Object request = Wiring.build(REQUEST, 0, context, MemoryPool.NONE, bytes, METRICS);
    Reflection.call(apis, "handle", request, RequestLocal.noCaching());
  }

  private static ByteBuffer bytesOf(Send send) {
    Socket socket = new Socket(ByteBuffer.allocate((int) send.size()));
    try {
      while (!send.completed()) send.writeTo(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return socket.buffer().position(Integer.BYTES);
  }

  /** Accepts every write whole. */
  private record Socket(ByteBuffer buffer) implements TransferableChannel {
    @Override
    public int write(ByteBuffer source) {
      int size = source.remaining();
      buffer.put(source);
      return size;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
      long size = 0;
      for (int i = offset; i < offset + length; i++) size += write(sources[i]);
      return size;
    }

    @Override
    public long write(ByteBuffer[] sources) {
      return write(sources, 0, sources.length);
    }

    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
      Utils.readFullyOrFail(file, buffer.slice(buffer.position(), (int) count), position, "records");
      buffer.position(buffer.position() + (int) count);
      return count;
    }

    @Override
    public boolean hasPendingWrites() {
      return false;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }
}
