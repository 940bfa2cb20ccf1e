// Collects the failure of Kafka's code, if any, that ends the current response with a Fault effect.
package org.kraftsim.engine;

import java.io.IOException;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

public final class Faults {
  private static final String KAFKA_PACKAGE = "org.apache.kafka.";
  private static final String ENGINE_PACKAGE = "org.kraftsim.";
  private static final int MAX_FRAMES = 4;
  private static final int MAX_CAUSES = 4;
  private static final Pattern LAMBDA_ADDRESS = Pattern.compile("\\$\\$Lambda(\\$\\d+)?/(0x)?\\p{XDigit}+");

  private static String pending;

  private Faults() {}

  /** Halts the node after the current operation. Only the first report counts. Both arguments are optional. */
  public static void report(String context, Throwable error) {
    String description = describe(context, error);
    if (pending == null) pending = description;
  }

  /** Describes a failure of Kafka's code. Throws {@link HostException} for a failure of the engine. */
  public static String describe(String context, Throwable error) {
    StringBuilder text = new StringBuilder(context == null ? "" : context);
    Throwable cause = error;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
      if (cause instanceof HostException failure) throw failure;
      if (isEngineFailure(cause)) throw new HostException(cause.toString(), error);
      if (text.length() > 0) text.append(depth == 0 ? ": " : "; caused by ");
      text.append(cause).append(kafkaFrames(cause));
    }
    return withoutAddresses(text.toString());
  }

  /** Returns the description of the reported fault, or null, and forgets it. */
  static String take() {
    String description = pending;
    pending = null;
    return description;
  }

  /** Removes the parts of lambda class names and file paths that differ between processes. */
  static String withoutAddresses(String original) {
    String text = Scratch.withoutRoot(original);
    return text.contains("$$Lambda") ? LAMBDA_ADDRESS.matcher(text).replaceAll("\\$\\$Lambda") : text;
  }

  /** The engine's log throws what Kafka's log would, so only the types that signal a programming error count. */
  private static boolean isEngineFailure(Throwable error) {
    if (error instanceof LinkageError || error instanceof OutOfMemoryError) return true;
    if (error instanceof IOException) return true; // the simulator injects disk errors outside the engine
    if (!(error instanceof NullPointerException || error instanceof IndexOutOfBoundsException
            || error instanceof ClassCastException)) {
      return false;
    }
    for (StackTraceElement frame : error.getStackTrace()) {
      if (frame.getClassName().startsWith(KAFKA_PACKAGE)) return false;
      if (frame.getClassName().startsWith(ENGINE_PACKAGE)) return true;
    }
    return false;
  }

  private static String kafkaFrames(Throwable error) {
    String frames = Arrays.stream(error.getStackTrace())
                        .filter(frame -> frame.getClassName().startsWith(KAFKA_PACKAGE))
                        .limit(MAX_FRAMES)
                        .map(Faults::classAndMethod)
                        .collect(Collectors.joining(", "));
    return frames.isEmpty() ? "" : " (at " + frames + ")";
  }

  private static String classAndMethod(StackTraceElement frame) {
    String className = frame.getClassName();
    return className.substring(className.lastIndexOf('.') + 1) + "." + frame.getMethodName();
  }
}
