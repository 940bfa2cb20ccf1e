// A failure of the engine itself, as opposed to a failure of the Kafka code under test.
package org.kraftsim.engine;

/** Ends the process. It is an Error so that Kafka's handlers for exceptions do not hide it. */
public final class HostException extends Error {
  private static final long serialVersionUID = 1;

  private static volatile HostException first;

  public HostException(String message) {
    this(message, null);
  }

  public HostException(String message, Throwable cause) {
    super(message, cause);
    if (first == null) first = this;
  }

  /** Throws the first failure again, in case a future or a handler for Throwable has absorbed it. */
  static void rethrowIfAny() {
    if (first != null) throw first;
  }
}
