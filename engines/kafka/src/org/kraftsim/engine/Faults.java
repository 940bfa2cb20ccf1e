// Collects the failure of Kafka's code, if any, that ends the current response with a Fault effect.
package org.kraftsim.engine;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

public final class Faults {
  private static final String ENGINE_PACKAGE = "org.kraftsim.";
  private static final int MAX_FRAMES = 4;
  private static final int MAX_CAUSES = 4;
  private static final Pattern LAMBDA_ADDRESS = Pattern.compile("\\$\\$Lambda(\\$\\d+)?/(0x)?\\p{XDigit}+");
  private static final Pattern REFLECTION_FRAME =
      Pattern.compile("jdk\\.internal\\.reflect\\.|java\\.lang\\.reflect\\.|jdk\\.proxy");

  private static String pending;

  private Faults() {}

  /** Halts the node after the current operation. Only the first report counts. Both arguments are optional. */
  public static void report(String context, Throwable error) {
    String description = describe(context, error);
    if (pending != null) return;
    pending = description + location(error);
    String message = context == null || context.isEmpty() ? "an exception ended a thread" : context;
    LoggerFactory.getLogger("ProcessTerminatingFaultHandler").error("Encountered fatal fault: " + message, error);
  }

  /** Like {@code printStackTrace}, without the frames of reflection, whose names differ between processes. */
  static String stackTrace(Throwable error) {
    StringBuilder text = new StringBuilder();
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Throwable cause = error; cause != null && seen.add(cause); cause = cause.getCause()) {
      text.append(cause == error ? "" : "\nCaused by: ").append(cause);
      for (StackTraceElement frame : cause.getStackTrace()) {
        if (!REFLECTION_FRAME.matcher(frame.getClassName()).lookingAt()) text.append("\n\tat ").append(frame);
      }
    }
    return text.toString();
  }

  /** The line of Kafka's code that threw the innermost cause. */
  private static String location(Throwable error) {
    String location = "";
    Throwable cause = error;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
      location = Arrays.stream(cause.getStackTrace())
                     .filter(Faults::isInKafka)
                     .findFirst()
                     .map(frame -> "; thrown at " + frame.getFileName() + ":" + frame.getLineNumber())
                     .orElse(location);
    }
    return location;
  }

  private static boolean isInKafka(StackTraceElement frame) {
    return frame.getClassName().startsWith("org.apache.kafka.") || frame.getClassName().startsWith("kafka.");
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
      if (isInKafka(frame)) return false;
      if (frame.getClassName().startsWith(ENGINE_PACKAGE)) return true;
    }
    return false;
  }

  /** " (at Class.method, ...)", or an empty string. */
  public static String kafkaFrames(Throwable error) {
    String frames = Arrays.stream(error.getStackTrace())
                        .filter(Faults::isInKafka)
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
