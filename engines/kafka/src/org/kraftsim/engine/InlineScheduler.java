// The background threads of Kafka's log, which flush a rolled segment and delete files.
package org.kraftsim.engine;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import org.apache.kafka.server.util.Scheduler;

/** Runs a task without a delay at once. The only periodic task expires producer IDs, which the metadata log lacks. */
final class InlineScheduler {
  private record Task(long dueMs, Runnable action) {}

  private final NodeClock clock;
  private final Queue<Task> delayed = new ArrayDeque<>();

  InlineScheduler(NodeClock clock) {
    this.clock = clock;
  }

  Scheduler scheduler() {
    return Interceptor.wrap(Scheduler.class, null, call -> {
      if (!call.name().startsWith("schedule")) return null;
      Object[] arguments = call.arguments();
      long delayMs = arguments.length > 2 ? call.argument(2) : 0L;
      boolean isPeriodic = arguments.length > 3 && call.<Long>argument(3) > 0;
      if (!isPeriodic) schedule(delayMs, call.argument(1));
      return Interceptor.wrap(ScheduledFuture.class, null, onFuture -> true);
    });
  }

  /** Runs the tasks that are due at this time. */
  void runUntil(long timeMs) {
    while (!delayed.isEmpty() && delayed.peek().dueMs() <= timeMs) delayed.remove().action().run();
  }

  private void schedule(long delayMs, Runnable action) {
    if (delayMs == 0) {
      action.run();
    } else {
      delayed.add(new Task(clock.milliseconds() + delayMs, action));
    }
  }
}
