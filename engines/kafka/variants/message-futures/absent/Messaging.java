// Adapts the Raft client's queue and network interfaces, before Kafka 4.4, where requests hold their own futures.
package org.kraftsim.engine;

import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftMessageQueue;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.internals.BlockingMessageQueue;

final class Messaging {
  private Messaging() {}

  static CompletionStage<RaftResponse.Outbound> handle(KafkaRaftClient<?> client, RaftRequest.Inbound request) {
    client.handle(request);
    return request.completion;
  }

  static RaftMessageQueue queue(PollLoop loop) {
    return new BlockingMessageQueue() {
      @Override
      public RaftMessage poll(long timeoutMs) {
        return loop.takeMessage(timeoutMs) ? super.poll(0) : null;
      }

      @Override
      public void add(RaftMessage message) {
        loop.onMessage();
        super.add(message);
      }

      @Override
      public void wakeup() {
        loop.onWakeUp();
      }
    };
  }

  static NetworkChannel channel(OutboundRequests requests) {
    return new NetworkChannel() {
      @Override
      public int newCorrelationId() {
        return requests.newCorrelationId();
      }

      @Override
      public void send(RaftRequest.Outbound request) {
        requests.send(request, request.completion);
      }

      @Override
      public ListenerName listenerName() {
        return Addresses.LISTENER;
      }

      @Override
      public void close() {}
    };
  }
}
