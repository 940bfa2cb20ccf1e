// Checks the invariant NoErrorLogged, and has the signatures of the known bugs that log an error.
package org.kraftsim.engine.replication;

import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.Faults;
import org.kraftsim.engine.Invariant;

final class LoggedErrors {
  /** Kafka logs these as errors although they follow from a fault or from a client's request. */
  private static final Pattern ROUTINE = Pattern.compile(
      String.join("|", "Error processing append operation.*(NotEnoughReplicas|OutOfOrderSequence|InvalidTimestamp)",
          "Unexpected error handling request.*clientId=client.*(InvalidRequest|UnsupportedVersion)Exception",
          "Error while responding to offset request.*exceeds the configured maximum record size",
          "Error getting offset for partition", "Expected partition .* to exist, but it was missing"),
      Pattern.DOTALL);

  private static final Pattern UNEXPECTED_OFFSET =
      Pattern.compile("UnexpectedAppendOffsetException: Unexpected offset in append to (\\S+)-(\\d+)\\.");
  private static final Pattern INDEX_TOO_LARGE = Pattern.compile("logs loading.*newPosition > limit.*AbstractIndex");

  private LoggedErrors() {}

  static void check(Effects effects, LocalReplicas replicas, String message, Throwable error) {
    String text = error == null
        ? message
        : message.replaceFirst(" with context RequestContext.*", "") + ": " + error + Faults.kafkaFrames(error);
    if (!ROUTINE.matcher(text).find()) Invariant.NO_ERROR_LOGGED.violated(effects, text, knownBug(replicas, text));
  }

  private static String knownBug(LocalReplicas replicas, String text) {
    java.util.regex.Matcher append = UNEXPECTED_OFFSET.matcher(text);
    if (append.find()) {
      ObservedReplica replica = replicas.get(new TopicPartition(append.group(1), Integer.parseInt(append.group(2))));
      if (replica != null && replica.endsWhereLeaderStarts()) return "follower_stuck_after_delete_records";
    }
    return INDEX_TOO_LARGE.matcher(text).find() ? "large_index_prevents_start" : "";
  }
}
