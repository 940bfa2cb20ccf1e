// The operations of the engine protocol.
package org.kraftsim.engine;

/** In the order of their codes, which start at 1. */
enum Operation {
  HELLO,
  START,
  POLL,
  REQUEST,
  RESPONSE,
  REQUEST_FAILED,
  APPEND,
  RESIGN,
  SHUTDOWN,
  CREATE_SNAPSHOT,
  CONTROLLER_REQUEST,
  CONTROLLER_POLL,
  BROKER_START,
  BROKER_EVENT,
  RESEED,
  CONVERT,
  VERSIONED_RESPONSE,
  CHANNEL_EVENT,
  REPLICATION_START,
  REPLICATION_EVENT,
  REPLICATION_STOP,
  GENERATE;

  private static final Operation[] ALL = values();

  static Operation fromCode(int code) {
    if (code < 1 || code > ALL.length) throw new HostException("unknown operation " + code);
    return ALL[code - 1];
  }
}
