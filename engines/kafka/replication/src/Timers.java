// The tasks of a broker's scheduler, purgatories and fetchers, in the order in which they are due.
package org.kraftsim.engine.replication;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.kafka.server.purgatory.DelayedOperation;
import org.apache.kafka.server.purgatory.DelayedOperationPurgatory;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.server.util.timer.Timer;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.NodeClock;
import org.slf4j.LoggerFactory;

/** Deadlines are monotonic. The thread that loads logs also adds tasks, while the engine's thread waits for it. */
final class Timers {
  /** A task that is obsolete neither runs nor wakes the broker. */
  private record Task(long due, long sequence, BooleanSupplier isObsolete, Runnable action) {}

  private final NodeClock clock;
  private final TreeSet<Task> tasks =
      new TreeSet<>(Comparator.comparingLong(Task::due).thenComparingLong(Task::sequence));
  private long nextSequence;

  Timers(NodeClock clock) {
    this.clock = clock;
  }

  /** Runs the action when Kafka's code has returned. */
  void soon(Runnable action) {
    after(0, () -> false, action);
  }

  synchronized void after(long delayMs, BooleanSupplier isObsolete, Runnable action) {
    long due = clock.afterMs(Math.max(0, delayMs));
    if (due != NodeClock.NEVER) tasks.add(new Task(due + clock.setBackNanos(), nextSequence++, isObsolete, action));
  }

  long nextDeadline() {
    while (!tasks.isEmpty() && tasks.first().isObsolete().getAsBoolean()) tasks.pollFirst();
    return tasks.isEmpty() ? NodeClock.NEVER : tasks.first().due() - clock.setBackNanos();
  }

  /** Returns false if no task is due. */
  boolean runNext() {
    if (nextDeadline() > clock.nanoseconds()) return false;
    tasks.pollFirst().action().run();
    return true;
  }

  /** Like KafkaScheduler, it runs tasks at a fixed rate and logs their exceptions. */
  Scheduler scheduler() {
    return new Scheduler() {
      @Override
      public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        long firstMs = clock.milliseconds() + delayMs;
        after(delayMs, isCancelled::get, new Runnable() {
          @Override
          public void run() {
            try {
              task.run();
            } catch (RuntimeException e) {
              LoggerFactory.getLogger(KafkaScheduler.class).error("Uncaught exception in scheduled task " + name, e);
            }
            if (periodMs <= 0) return;
            after(periodMs - Math.floorMod(clock.milliseconds() - firstMs, periodMs), isCancelled::get, this);
          }
        });
        return Interceptor.wrap(ScheduledFuture.class, null, cancel -> !isCancelled.getAndSet(true));
      }

      @Override
      public void startup() {}

      @Override
      public void shutdown() {}

      @Override
      public void resizeThreadPool(int size) {}
    };
  }

  /** Returns a purgatory without a reaper thread. */
  DelayedOperationPurgatory<DelayedOperation> purgatory(int broker) {
    Timer timer = Interceptor.wrap(Timer.class, null, call -> {
      if (!call.name().equals("add")) return 0;
      DelayedOperation operation = call.argument(0);
      after(operation.delayMs, operation::isCompleted, operation);
      return null;
    });
    return new DelayedOperationPurgatory<>("simulated", timer, broker, Integer.MAX_VALUE, false, true);
  }
}
