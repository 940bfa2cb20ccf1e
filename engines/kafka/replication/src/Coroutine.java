// Runs blocking code on a thread of its own, which takes turns with the engine's thread.
package org.kraftsim.engine.replication;

import java.util.concurrent.locks.LockSupport;
import org.kraftsim.engine.EffectLogger;
import org.kraftsim.engine.HostException;

/** Exactly one of the two threads runs at any time, so the order of their steps is deterministic. */
final class Coroutine {
  private final Thread owner = Thread.currentThread();
  private final Thread thread;
  private final Timers timers;
  private volatile Thread running = owner;
  private long turns;
  private boolean isDone;

  /** The body begins at the first {@link #wake} or {@link #finish}. */
  Coroutine(String name, Timers timers, Runnable body) {
    this.timers = timers;
    thread = new Thread(() -> {
      awaitTurn();
      try {
        body.run();
      } finally {
        isDone = true;
        passTo(owner);
      }
    }, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** To be called by the body. Returns after {@link #wake} or the timeout. */
  void suspend(long timeoutMs) {
    resumeAfter(timeoutMs);
    passTo(owner);
    awaitTurn();
  }

  void wake() {
    resumeAfter(0);
  }

  /** Ends every wait until the body returns. */
  void finish() {
    while (!isDone) resume();
  }

  private void resumeAfter(long delayMs) {
    long turn = turns;
    timers.after(delayMs, () -> isDone || turns != turn, this::resume);
  }

  private void resume() {
    if (Thread.currentThread() != owner) throw new HostException("a fetcher waits for another fetcher");
    turns++;
    passTo(thread);
    awaitTurn();
  }

  private void passTo(Thread next) {
    running = next;
    LockSupport.unpark(next);
  }

  private void awaitTurn() {
    while (running != Thread.currentThread()) LockSupport.park();
    EffectLogger.followCurrentThread();
  }
}
