// Checks the invariant NoErrorLogged, and has the signatures of the known bugs that log an error.
package org.kraftsim.engine.replication;

import java.util.regex.Pattern;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.Faults;
import org.kraftsim.engine.Invariant;

final class LoggedErrors {
  /** Kafka logs these as errors although they follow from a fault or from a client's request. */
  private static final Pattern ROUTINE = Pattern.compile(String.join("|",
      "Error processing append operation.*(NotEnoughReplicas|OutOfOrderSequence|InvalidTimestamp)",
      "Unexpected error handling request.*clientId=client.*(InvalidRequest|UnsupportedVersion)Exception",
      "Expected partition .* to exist, but it was missing"), Pattern.DOTALL);

  private LoggedErrors() {}

  static void check(Effects effects, String message, Throwable error) {
    String text = error == null ? message : message.replaceFirst(" with context RequestContext.*", "") + ": " + error + Faults.kafkaFrames(error);
    if (!ROUTINE.matcher(text).find()) Invariant.NO_ERROR_LOGGED.violated(effects, text, knownBug(error));
  }

  private static String knownBug(Throwable error) {
    return "";
  }
}
