// The clock of one node. It moves only when a request of the simulator sets it.
package org.kraftsim.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.ObservedTimer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;

/** Wall-clock and monotonic time are the same: nanoseconds since 1970. */
public final class NodeClock implements Time {
  public static final long NEVER = Long.MAX_VALUE;
  private static final long NANOS_PER_MS = 1_000_000;

  private long nanos;
  private long setBackNanos;
  private long lagNanos;
  private List<Timer> disregarded; // null unless expired timers are being disregarded

  void set(long nanos) {
    if (nanos < this.nanos) setBackNanos += this.nanos - nanos;
    this.nanos = nanos;
  }

  /** Shows an earlier time until {@link #catchUp} is called. */
  void rewindTo(long earlier) {
    lagNanos = Math.max(0, nanos - earlier);
  }

  void catchUp() {
    lagNanos = 0;
  }

  /** The sum of all backward steps. Adding it to the clock gives a time that never decreases. */
  public long setBackNanos() {
    return setBackNanos;
  }

  /** Runs {@code action} while expired timers claim to have time left, and returns those that it consulted. */
  List<Timer> disregardingExpiredTimers(Runnable action) {
    List<Timer> consulted = new ArrayList<>();
    disregarded = consulted;
    try {
      action.run();
    } finally {
      disregarded = null;
    }
    return consulted;
  }

  @Override
  public Timer timer(long timeoutMs) {
    return new ObservedTimer(this, timeoutMs, timer -> disregarded != null && disregarded.add(timer));
  }

  @Override
  public long milliseconds() {
    return Math.floorDiv(nanoseconds(), NANOS_PER_MS);
  }

  @Override
  public long nanoseconds() {
    return nanos - lagNanos;
  }

  /**
   * Returns the end of a wait that begins now, or NEVER. It is not rounded to a millisecond: voters whose timers expire
   * in the same millisecond would wake up together and split their votes far more often than real ones.
   */
  public long afterMs(long delayMs) {
    long now = nanoseconds();
    return delayMs >= (NEVER - now) / NANOS_PER_MS ? NEVER : now + delayMs * NANOS_PER_MS;
  }

  @Override
  public void sleep(long ms) {
    throw new HostException("Kafka called Time.sleep, which the engine cannot simulate");
  }

  @Override
  public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
    throw new HostException("Kafka called Time.waitObject, which the engine cannot simulate");
  }
}
