// The controller's two fault handlers. A Kafka server halts on a fatal fault, and logs any other and continues.
package org.kraftsim.engine.controller;

import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.kraftsim.engine.Faults;
import org.slf4j.LoggerFactory;

final class ControllerFaults {
  private String survived = "";

  RuntimeException onFatal(String message, Throwable cause) {
    Faults.report(message, cause);
    return new FaultHandlerException(message, cause);
  }

  RuntimeException onNonFatal(String message, Throwable cause) {
    survived = Faults.describe("", cause);
    LoggerFactory.getLogger(QuorumController.class).error("Non-fatal controller fault: {}", message, cause);
    return new FaultHandlerException(message, cause);
  }

  /** Returns the description of the last non-fatal fault since the previous call, or an empty string. */
  String takeNonFatal() {
    String description = survived;
    survived = "";
    return description;
  }
}
