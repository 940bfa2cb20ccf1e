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

  private static final Pattern FETCHER_ERROR = Pattern.compile(
      "processing data for partition (\\S+)-(\\d+) .*(?:(UnexpectedAppendOffset)|Cannot increment the log start)");
  private static final Pattern INDEX_TOO_LARGE =
      Pattern.compile("logs loading.*(newPosition > limit.*AbstractIndex|append to a full time index)");
  private static final Pattern INDEX_OVERFLOWS =
      Pattern.compile("processing data for partition.*Attempt to append to a full (time )?index");
  private static final Pattern DELETED_TOPIC_CLEARED =
      Pattern.compile("NullPointerException.*\\(at TopicDelta.replay, TopicsDelta.maybeReplayClearElrRecord,");

  private LoggedErrors() {}

  static void check(Effects effects, LocalReplicas replicas, String message, Throwable error) {
    String text = error == null
        ? message
        : message.replaceFirst(" with context RequestContext.*", "") + ": " + error + Faults.kafkaFrames(error);
    if (!ROUTINE.matcher(text).find()) Invariant.NO_ERROR_LOGGED.violated(effects, text, knownBug(replicas, text));
  }

  private static String knownBug(LocalReplicas replicas, String text) {
    if (INDEX_TOO_LARGE.matcher(text).find()) return "large_index_prevents_start";
    if (INDEX_OVERFLOWS.matcher(text).find()) return "full_index_stops_follower";
    if (DELETED_TOPIC_CLEARED.matcher(text).find()) return "KAFKA-19497";
    var error = FETCHER_ERROR.matcher(text);
    if (!error.find()) return "";
    ObservedReplica replica = replicas.get(new TopicPartition(error.group(1), Integer.parseInt(error.group(2))));
    if (replica == null) return "";
    if (error.group(3) == null) return replica.leaderStartsAfterHighWatermark() ? "high_watermark_stops_follower" : "";
    // The simulator, which sees the leader's log, accepts the second name only if deleted records have returned.
    return replica.endsWhereLeaderStarts() ? "follower_stuck_after_delete_records" : "deleted_records_return";
  }
}
