// The clock that Kafka's controller reads.
package org.kraftsim.engine.controller;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/**
 * Shows the time at which the current input reached the node, which is behind the node's clock while the controller
 * thread has a backlog. In Kafka, request handler threads record a heartbeat on arrival, so a busy controller does not
 * fence brokers whose heartbeats are queued. Here those heartbeats wait in the simulator, and the lag keeps a periodic
 * task from overtaking them.
 */
final class ControllerClock implements Time {
  private final Time node;
  private long nanos;

  ControllerClock(Time node) {
    this.node = node;
    this.nanos = node.nanoseconds();
  }

  /** Moves backwards only when the node's clock has been set back. */
  void advanceTo(long arrivalNanos) {
    nanos = Math.min(Math.max(nanos, arrivalNanos), node.nanoseconds());
  }

  /** Returns the deadline on this clock. It has passed if the request has waited for its whole timeout. */
  long deadline(long arrivalNanos, int timeoutMs) {
    long waited = node.nanoseconds() - arrivalNanos;
    return nanos + TimeUnit.MILLISECONDS.toNanos(timeoutMs) - waited;
  }

  @Override
  public long milliseconds() {
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  @Override
  public long nanoseconds() {
    return nanos;
  }

  @Override
  public void sleep(long ms) {
    node.sleep(ms);
  }

  @Override
  public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) throws InterruptedException {
    node.waitObject(monitor, condition, deadlineMs);
  }
}
