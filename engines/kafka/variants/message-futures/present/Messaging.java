// Adapts the Raft client's queue and network interfaces, from Kafka 4.4 on, where their methods return futures.
package org.kraftsim.engine;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    return client.handle(request);
  }

  static RaftMessageQueue queue(PollLoop loop) {
    return new BlockingMessageQueue() {
      @Override
      public Optional<QueueEntry> poll(long timeoutMs) {
        return loop.takeMessage(timeoutMs) ? super.poll(0) : Optional.empty();
      }

      @Override
      public CompletionStage<RaftMessage> add(RaftMessage message) {
        loop.onMessage();
        return super.add(message);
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
      public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
        CompletableFuture<RaftResponse.Inbound> response = new CompletableFuture<>();
        requests.send(request, response);
        return response;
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
