// A Timer that lets the engine find the cause of a busy loop. Its superclass has a package-private constructor.
package org.apache.kafka.common.utils;

import java.util.function.Predicate;

public final class ObservedTimer extends Timer {
  private final Predicate<Timer> isDisregarded;

  /** {@code isDisregarded} is asked whenever Kafka reads the remaining time after the timer has expired. */
  public ObservedTimer(Time time, long timeoutMs, Predicate<Timer> isDisregarded) {
    super(time, timeoutMs);
    this.isDisregarded = isDisregarded;
  }

  @Override
  public long remainingMs() {
    long remaining = super.remainingMs();
    return remaining == 0 && isDisregarded.test(this) ? Integer.MAX_VALUE : remaining;
  }
}
