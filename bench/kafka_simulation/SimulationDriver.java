// Runs workloads in Kafka's RaftEventSimulationTest, one for each line of standard input, and prints their cost as
// JSON. bench/harness/kafka_jvm.py makes the test's private members accessible and inserts the call to onEvent.
package org.apache.kafka.raft;

import java.time.Duration;
import java.util.Random;
import java.util.Scanner;

public final class SimulationDriver {
  private static final int VOTERS = 3;
  // The test's scheduler limits the number of events in one call of runUntil.
  private static final long IDLE_SLICE_MS = 100_000;

  private static int nextSeed = 1;
  private static long events;
  private static long simulatedMs;

  private SimulationDriver() {}

  /** Accepts the requests "failovers COUNT OBSERVERS" and "idle MILLISECONDS". */
  public static void main(String[] args) {
    Scanner requests = new Scanner(System.in);
    while (requests.hasNext()) {
      String workload = requests.next();
      events = 0;
      simulatedMs = 0;
      Duration before = cpuTime();
      switch (workload) {
        case "failovers" -> failovers(requests.nextInt(), requests.nextInt());
        case "idle" -> idle(requests.nextLong());
        default -> throw new IllegalArgumentException("expected 'failovers' or 'idle', got " + workload);
      }
      long cpuMs = cpuTime().minus(before).toMillis();
      System.out.println(
          "{\"events\": " + events + ", \"simulated_ms\": " + simulatedMs + ", \"cpu_ms\": " + cpuMs + "}");
    }
  }

  static void onEvent(long elapsedMs) {
    events++;
    simulatedMs += elapsedMs;
  }

  /** User and system time of all threads, including the garbage collector and the JIT compiler. */
  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private static void failovers(int count, int observers) {
    for (int run = 0; run < count; run++) {
      new RaftEventSimulationTest().canElectNewLeaderAfterOldLeaderFailure(
          nextSeed++, VOTERS, observers, /* isGracefulShutdown= */ false);
    }
  }

  /** Elects a leader and then lets time pass, with the invariants and the polling intervals of the test's cases. */
  private static void idle(long durationMs) {
    var test = new RaftEventSimulationTest();
    var quorum = new RaftEventSimulationTest.Cluster(VOTERS, 0, new Random(nextSeed++));
    var network = new RaftEventSimulationTest.MessageRouter(quorum);
    var scheduler = test.schedulerWithDefaultInvariants(quorum);
    quorum.startAll();
    test.schedulePolling(scheduler, quorum, 3, 5);
    scheduler.schedule(network::deliverAll, 0, 2, 1);
    scheduler.runUntil(quorum::hasConsistentLeader);
    long endMs = simulatedMs + durationMs;
    while (simulatedMs < endMs) {
      long sliceEndMs = Math.min(endMs, simulatedMs + IDLE_SLICE_MS);
      scheduler.runUntil(() -> simulatedMs >= sliceEndMs);
    }
  }
}
