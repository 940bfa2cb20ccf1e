// Runs the loop of a KafkaEventQueue on the engine's thread.
package org.kraftsim.engine;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Date;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.queue.EventQueue;
import org.apache.kafka.queue.KafkaEventQueue;

/**
 * KafkaEventQueue is final and starts a thread. Its condition is replaced by one that throws instead of waiting, which
 * ends that thread. From then on, the same exception returns control from Kafka's loop when no event is due.
 */
public final class SteppedEventQueue {
  private static final Idle IDLE = new Idle();
  private static final EventQueue.Event NOTHING = () -> {};

  private final Time time;
  private final MethodHandle handleEvents;
  private EventQueue.Event cleanup; // which the thread would run when the queue has shut down
  private long wakeAt = NodeClock.NEVER;

  /** Takes over the queue in that field of {@code owner}. The queue must be empty. */
  public SteppedEventQueue(Object owner, String field, Time time) {
    KafkaEventQueue queue = (KafkaEventQueue) Reflection.get(owner, field);
    this.time = time;
    Object handler = Reflection.get(queue, "eventHandler");
    Lock lock = (Lock) Reflection.get(queue, "lock");
    cleanup = (EventQueue.Event) Reflection.get(queue, "cleanupEvent");
    lock.lock();
    try {
      Reflection.set(queue, "cleanupEvent", NOTHING);
      ((Condition) Reflection.get(handler, "cond")).signal();
      Reflection.set(handler, "cond", new NonBlockingCondition());
      Reflection.set(queue, "time", justBefore(time));
    } finally {
      lock.unlock();
    }
    try {
      ((Thread) Reflection.get(queue, "eventHandlerThread")).join();
      Method loop = handler.getClass().getDeclaredMethod("handleEvents");
      loop.setAccessible(true);
      handleEvents = MethodHandles.lookup().unreflect(loop).bindTo(handler);
    } catch (InterruptedException | ReflectiveOperationException e) {
      throw new HostException("cannot take over the thread of KafkaEventQueue", e);
    }
  }

  /** Runs events until none is due. Returns the time at which the next one is due, or NEVER. */
  public long run() {
    try {
      handleEvents.invokeExact();
      EventQueue.Event once = cleanup;
      cleanup = NOTHING;
      once.run();
      return NodeClock.NEVER;
    } catch (Idle idle) {
      return wakeAt;
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("an event loop failed", e);
    }
  }

  /**
   * With this clock in the queue, an event runs strictly after its deadline, as it does in real time. Kafka 3.9 depends
   * on that: at the exact end of a broker's session, its fencing task schedules itself again for the same instant.
   */
  private static Time justBefore(Time time) {
    return Interceptor.wrap(
        Time.class, time, call -> call.name().equals("nanoseconds") ? time.nanoseconds() - 1 : call.proceed());
  }

  private static final class Idle extends Error {
    private static final long serialVersionUID = 1;

    Idle() {
      super("no event is due", null, false, false);
    }
  }

  private final class NonBlockingCondition implements Condition {
    @Override
    public void await() {
      wakeAt = NodeClock.NEVER;
      throw IDLE;
    }

    @Override
    public long awaitNanos(long timeout) {
      wakeAt = time.nanoseconds() + timeout;
      throw IDLE;
    }

    @Override
    public boolean await(long timeout, TimeUnit unit) {
      return awaitNanos(unit.toNanos(timeout)) > 0;
    }

    @Override
    public void awaitUninterruptibly() {
      await();
    }

    @Override
    public boolean awaitUntil(Date deadline) {
      return await(deadline.getTime() - time.milliseconds(), TimeUnit.MILLISECONDS);
    }

    /** Nothing waits: the loop runs after every operation that adds an event. */
    @Override
    public void signal() {}

    @Override
    public void signalAll() {}
  }
}
