// Times out the Raft client's delayed operations, such as a Fetch that waits for records.
package org.kraftsim.engine;

import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.raft.ExpirationService;

/** Kafka's timer is monotonic, so setting the clock back does not extend a timeout. */
final class Expirations implements ExpirationService {
  private record Deadline(long time, long sequence, long timeoutMs) implements Comparable<Deadline> {
    @Override
    public int compareTo(Deadline other) {
      return time != other.time ? Long.compare(time, other.time) : Long.compare(sequence, other.sequence);
    }
  }

  private final NodeClock clock;
  private final TreeMap<Deadline, CompletableFuture<?>> pending = new TreeMap<>();
  private long nextSequence;

  Expirations(NodeClock clock) {
    this.clock = clock;
  }

  @Override
  public <T> CompletableFuture<T> failAfter(long timeoutMs) {
    CompletableFuture<T> future = new CompletableFuture<>();
    long time = clock.afterMs(timeoutMs);
    if (time == NodeClock.NEVER) return future;
    Deadline deadline = new Deadline(time + clock.setBackNanos(), nextSequence++, timeoutMs);
    pending.put(deadline, future);
    future.whenComplete((value, error) -> pending.remove(deadline));
    return future;
  }

  long nextDeadline() {
    return pending.isEmpty() ? NodeClock.NEVER : pending.firstKey().time() - clock.setBackNanos();
  }

  void expireDue() {
    while (nextDeadline() <= clock.nanoseconds()) {
      var due = pending.pollFirstEntry();
      due.getValue().completeExceptionally(new TimeoutException("Timed out after " + due.getKey().timeoutMs() + " ms"));
    }
  }
}
