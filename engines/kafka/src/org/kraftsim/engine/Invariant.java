// The invariants that the engine evaluates. sim/observe/check/engine_findings.cpp states them.
package org.kraftsim.engine;

import java.util.Objects;

public enum Invariant {
  NO_ERROR_LOGGED("NoErrorLogged"),
  LOG_IS_WELL_FORMED("LogIsWellFormed"),
  REPLICAS_FOLLOW_METADATA("ReplicasFollowMetadata"),
  ISR_FOLLOWS_LAG("IsrFollowsLag"),
  RESPONSES_MATCH_STATE("ResponsesMatchState"),
  METRICS_MATCH_LOG("MetricsMatchLog");

  private final String label;

  Invariant(String label) {
    this.label = label;
  }

  public void violated(Effects effects, String detail) {
    violated(effects, detail, "");
  }

  /** {@code knownBug} names the bug whose signature the violation has, or is empty. */
  public void violated(Effects effects, String detail, String knownBug) {
    effects.begin(Effect.FINDING).string(label).string(Faults.withoutAddresses(detail)).string(knownBug).end();
  }

  public void expectEqual(Effects effects, String what, Object expected, Object found) {
    if (!Objects.equals(expected, found)) violated(effects, what + ": expected " + expected + ", found " + found);
  }
}
