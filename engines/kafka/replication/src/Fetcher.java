// Kafka's ReplicaFetcherThread, whose unchanged loop runs as a coroutine.
package org.kraftsim.engine.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import kafka.server.BlockingSend;
import kafka.server.FailedPartitions;
import kafka.server.RemoteLeaderEndPoint;
import kafka.server.ReplicaFetcherThread;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.utils.internals.LogContext;
import org.kraftsim.engine.Interceptor;
import org.kraftsim.engine.Reflection;

/** The loop blocks in two places: for a response, and on its condition while it has nothing to fetch. */
final class Fetcher extends ReplicaFetcherThread {
  private final Coroutine coroutine;
  private final ReentrantLock lock = (ReentrantLock) Reflection.get(this, "partitionMapLock");
  private boolean isIdle;

  Fetcher(BrokerParts parts, String name, FailedPartitions failed, LeaderConnections.Sender sender) {
    super(name, endPoint(parts, name, sender), parts.config, failed, parts.replicas, parts.quotas.follower(),
        "[" + name + "] ");
    coroutine = new Coroutine(name, parts.timers, this);
    sender.waitIn(coroutine);
    Reflection.set(this, "partitionMapCond", Interceptor.wrap(Condition.class, null, this::onCondition));
  }

  private static RemoteLeaderEndPoint endPoint(BrokerParts parts, String name, BlockingSend sender) {
    LogContext context = new LogContext("[" + name + "] ");
    FetchSessionHandler session = new FetchSessionHandler(context, sender.brokerEndPoint().id());
    return new RemoteLeaderEndPoint(context.logPrefix(), sender, session, parts.config, parts.replicas,
        parts.quotas.follower(), parts.cache::metadataVersion, parts::brokerEpoch);
  }

  /** It waits for the response to ListOffsets with its lock held. */
  boolean isInLock() {
    return lock.isLocked();
  }

  @Override
  public void start() {
    coroutine.wake();
  }

  @Override
  public boolean initiateShutdown() {
    boolean wasRunning = super.initiateShutdown();
    coroutine.finish();
    return wasRunning;
  }

  /** The loop has to unwind. Without partitions, it cannot apply the rest of a response to their logs. */
  void kill() {
    Reflection.call(Reflection.get(this, "partitionStates"), "clear");
    initiateShutdown();
  }

  private Object onCondition(Interceptor.Call call) {
    if (call.name().startsWith("signal")) {
      if (isIdle) coroutine.wake();
      return null;
    }
    lock.unlock();
    isIdle = true;
    coroutine.suspend(call.<TimeUnit>argument(1).toMillis(call.<Long>argument(0)));
    isIdle = false;
    lock.lock();
    return true;
  }
}
