// An SLF4J logger that turns Kafka's log lines into Log effects.
package org.kraftsim.engine;

import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MarkerIgnoringBase;
import org.slf4j.helpers.MessageFormatter;

/** Lines from other threads than the engine's are dropped, because their timing is not deterministic. */
public final class EffectLogger extends MarkerIgnoringBase {
  private static final long serialVersionUID = 1;
  private static final int ERROR = 1;
  private static final int WARN = 2;
  private static final int INFO = 3;
  private static final int DEBUG = 4;
  private static final int TRACE = 5;

  private static Effects effects;
  private static Thread engineThread;
  private static int maxLevel;
  private static BiConsumer<String, Throwable> errorObserver;

  public EffectLogger(String name) {
    this.name = name;
  }

  static void attach(Effects destination) {
    effects = destination;
    engineThread = Thread.currentThread();
  }

  /** To be called by a thread when it takes its turn as the engine's only running thread. */
  public static void followCurrentThread() {
    engineThread = Thread.currentThread();
  }

  /** The observer receives every error, whatever the log level. Null removes it. */
  public static void observeErrors(BiConsumer<String, Throwable> observer) {
    errorObserver = observer;
  }

  static void setLevel(int level) {
    maxLevel = level;
  }

  /** For work that only the first run of a process does, so that the log of a run does not depend on earlier ones. */
  public static <T> T silently(Supplier<T> action) {
    int level = maxLevel;
    maxLevel = 0;
    try {
      return action.get();
    } finally {
      maxLevel = level;
    }
  }

  private static boolean enabled(int level) {
    return (level <= maxLevel || (level == ERROR && errorObserver != null)) && Thread.currentThread() == engineThread;
  }

  private void format(int level, String format, Object... arguments) {
    if (!enabled(level)) return;
    FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
    write(level, line.getMessage(), line.getThrowable());
  }

  private void write(int level, String message, Throwable error) {
    if (!enabled(level)) return;
    if (level == ERROR && errorObserver != null) errorObserver.accept(message, error);
    if (level > maxLevel) return;
    String text =
        Faults.withoutAddresses(error == null ? String.valueOf(message) : message + "\n" + Faults.stackTrace(error));
    effects.begin(Effect.LOG).i8(level).string(name).string(text).end();
  }

  @Override
  public boolean isErrorEnabled() {
    return enabled(ERROR);
  }

  @Override
  public void error(String message) {
    write(ERROR, message, null);
  }

  @Override
  public void error(String message, Throwable error) {
    write(ERROR, message, error);
  }

  @Override
  public void error(String format, Object argument) {
    format(ERROR, format, argument);
  }

  @Override
  public void error(String format, Object first, Object second) {
    format(ERROR, format, first, second);
  }

  @Override
  public void error(String format, Object... arguments) {
    format(ERROR, format, arguments);
  }

  @Override
  public boolean isWarnEnabled() {
    return enabled(WARN);
  }

  @Override
  public void warn(String message) {
    write(WARN, message, null);
  }

  @Override
  public void warn(String message, Throwable error) {
    write(WARN, message, error);
  }

  @Override
  public void warn(String format, Object argument) {
    format(WARN, format, argument);
  }

  @Override
  public void warn(String format, Object first, Object second) {
    format(WARN, format, first, second);
  }

  @Override
  public void warn(String format, Object... arguments) {
    format(WARN, format, arguments);
  }

  @Override
  public boolean isInfoEnabled() {
    return enabled(INFO);
  }

  @Override
  public void info(String message) {
    write(INFO, message, null);
  }

  @Override
  public void info(String message, Throwable error) {
    write(INFO, message, error);
  }

  @Override
  public void info(String format, Object argument) {
    format(INFO, format, argument);
  }

  @Override
  public void info(String format, Object first, Object second) {
    format(INFO, format, first, second);
  }

  @Override
  public void info(String format, Object... arguments) {
    format(INFO, format, arguments);
  }

  @Override
  public boolean isDebugEnabled() {
    return enabled(DEBUG);
  }

  @Override
  public void debug(String message) {
    write(DEBUG, message, null);
  }

  @Override
  public void debug(String message, Throwable error) {
    write(DEBUG, message, error);
  }

  @Override
  public void debug(String format, Object argument) {
    format(DEBUG, format, argument);
  }

  @Override
  public void debug(String format, Object first, Object second) {
    format(DEBUG, format, first, second);
  }

  @Override
  public void debug(String format, Object... arguments) {
    format(DEBUG, format, arguments);
  }

  @Override
  public boolean isTraceEnabled() {
    return enabled(TRACE);
  }

  @Override
  public void trace(String message) {
    write(TRACE, message, null);
  }

  @Override
  public void trace(String message, Throwable error) {
    write(TRACE, message, error);
  }

  @Override
  public void trace(String format, Object argument) {
    format(TRACE, format, argument);
  }

  @Override
  public void trace(String format, Object first, Object second) {
    format(TRACE, format, first, second);
  }

  @Override
  public void trace(String format, Object... arguments) {
    format(TRACE, format, arguments);
  }
}
