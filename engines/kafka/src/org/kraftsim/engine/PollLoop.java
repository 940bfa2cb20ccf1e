// Runs KafkaRaftClient.poll in place of Kafka's Raft I/O thread, without ever blocking.
package org.kraftsim.engine;

import java.util.List;
import org.apache.kafka.common.utils.Timer;
import org.apache.kafka.raft.KafkaRaftClient;

/**
 * Where the client would wait for a message, the loop notes the timeout and the queue returns nothing. To the client
 * that is a spurious wake-up.
 *
 * <p>A real client handles the message that ends its wait before it checks its timers again, but {@code poll} checks
 * them first. That part of the call therefore runs at the time when the wait began, and finds nothing new.
 */
final class PollLoop {
  private static final int BUSY_LOOP_POLLS = 20;
  private static final long BUSY_LOOP_PAUSE_MS = 1;
  private static final int MAX_POLLS_PER_STEP = 1_000_000;

  private final NodeClock clock;
  private final Expirations expirations;
  private final StateReporter reporter;
  private final Disk disk;

  private int messages;
  private boolean wokenUp;
  private int idlePolls;
  private boolean waiting;
  private long waitsSince;
  private long waitsUntil;
  private boolean messageEndsWait;
  private String expiredTimers = "";

  PollLoop(NodeClock clock, Expirations expirations, StateReporter reporter, Disk disk) {
    this.clock = clock;
    this.expirations = expirations;
    this.reporter = reporter;
    this.disk = disk;
  }

  void onMessage() {
    messageEndsWait = waiting && clock.nanoseconds() < waitsUntil;
    messages++;
    waiting = false;
  }

  /** A wake-up is not queued, so that a message is always handled in the step that delivers it. */
  void onWakeUp() {
    wokenUp = true;
    waiting = false;
  }

  /** Called when the client polls its queue. Returns whether the queue has a message. */
  boolean takeMessage(long timeoutMs) {
    clock.catchUp();
    reporter.reportChanges();
    if (messages > 0 || wokenUp) {
      boolean hasMessage = messages > 0;
      if (hasMessage) messages--;
      wokenUp = false;
      idlePolls = 0;
      return hasMessage;
    }
    if (timeoutMs > 0) {
      waiting = true;
      waitsSince = clock.nanoseconds();
      waitsUntil = clock.afterMs(timeoutMs);
    } else {
      idlePolls++;
    }
    return false;
  }

  /**
   * Runs the client and its listeners' threads in turn. A listener wakes the client whenever it closes a reader. That
   * poll belongs to this step: as a step of its own, it would cost the Raft thread as much as an expired timer.
   */
  void run(KafkaRaftClient<?> client, Runnable listeners) {
    int rounds = 0;
    do {
      if (++rounds == MAX_POLLS_PER_STEP) throw new HostException("a listener keeps waking the Raft client up");
      pollUntilIdle(client);
      listeners.run();
    } while (wokenUp && client.isRunning() && !disk.hasSynced());
  }

  /** Polls until the client would wait, spins or has stopped, or to the end of the call that synced the disk. */
  private void pollUntilIdle(KafkaRaftClient<?> client) {
    waiting = false;
    idlePolls = 0;
    disk.clearSynced();
    for (int polls = 0; client.isRunning() && !waiting && !disk.hasSynced() && idlePolls < BUSY_LOOP_POLLS; polls++) {
      if (polls == MAX_POLLS_PER_STEP) throw new HostException("the Raft client keeps waking itself up");
      expirations.expireDue();
      if (messageEndsWait) clock.rewindTo(waitsSince);
      messageEndsWait = false;
      client.poll();
      clock.catchUp();
      reporter.reportChanges();
    }
    if (idlePolls >= BUSY_LOOP_POLLS) findCauseOfBusyLoop(client);
  }

  /**
   * Polls once more without the expired timers. If the client then waits, they are the cause, and nothing can happen
   * until that wait ends or a message arrives.
   */
  private void findCauseOfBusyLoop(KafkaRaftClient<?> client) {
    List<Timer> timers = clock.disregardingExpiredTimers(client::poll);
    expiredTimers = waiting ? reporter.namesOf(timers) : "";
  }

  /** Emits RaftState, which ends the response to a Raft operation. */
  void reportState(KafkaRaftClient<?> client, Effects effects) {
    reporter.reportChanges();
    boolean busy = idlePolls >= BUSY_LOOP_POLLS;
    idlePolls = 0;
    if (busy && !expiredTimers.isEmpty()) effects.begin(Effect.EXPIRED_TIMERS).string(expiredTimers).end();
    boolean stopped = !client.isRunning();
    long highWatermark = reporter.highWatermark();
    long wakeUp = stopped ? NodeClock.NEVER : Math.min(nextPoll(busy), expirations.nextDeadline());
    effects.begin(Effect.RAFT_STATE).i64(highWatermark).i64(wakeUp).bool(busy).bool(stopped).end();
  }

  private long nextPoll(boolean busy) {
    if (busy && !waiting) return clock.afterMs(BUSY_LOOP_PAUSE_MS);
    return waiting ? waitsUntil : clock.nanoseconds();
  }
}
