// The kinds of effect in a response, with their codes in the engine protocol.
package org.kraftsim.engine;

public enum Effect {
  HELLO(1),
  SEND_REQUEST(2),
  SEND_RESPONSE(3),
  APPEND_BATCH(4),
  TRUNCATE_LOG(5),
  WRITE_SNAPSHOT(6),
  TRIM_LOG(7),
  RESET_LOG(8),
  WRITE_QUORUM_STATE(9),
  SYNC(10),
  ROLE(11),
  VOTERS(12),
  RAFT_STATE(13),
  APPEND_REFUSED(14),
  LOG(15),
  FAULT(16),
  CONTROLLER_APPEND(17),
  CONTROLLER_STATE(18),
  DELTA_START(19),
  EXPIRED_TIMERS(20),
  BROKER_STATE(22),
  CHANNEL_REQUEST(23),
  CHANNEL_NOTICE(24),
  CONVERTED(25),
  IGNORED_SETTING(26),
  FINDING(27),
  INPUTS(28),
  GENERATED(29),
  TOPIC_DIRECTORY(30),
  REPLICA(31),
  APPENDED(32),
  CLIENT_RESPONSE(33),
  PEER_REQUEST(34),
  PEER_RESPONSE(35),
  FETCH_PROBLEM(36),
  REPLICATION_STATE(37);

  final int code;

  Effect(int code) {
    this.code = code;
  }
}
