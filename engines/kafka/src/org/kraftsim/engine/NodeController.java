// The interface between a node and the metadata controller that runs on it.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/** An exception from any method becomes a Fault effect, unless it is a {@link HostException}. */
public interface NodeController {
  /** Handles the operation ControllerRequest. The response must end with ControllerState. */
  void request(long token, long arrivalNanos, ByteBuffer request);

  /** Handles the operation ControllerPoll. The response must end with ControllerState. */
  void poll(long arrivalNanos, int epoch, long committedEnd);

  /** Returns the batches of the snapshot that ends at {@code endOffset}, given those that the simulator proposes. */
  List<List<ApiMessageAndVersion>> snapshotBatches(long endOffset, List<List<ApiMessageAndVersion>> proposed);

  /** Releases threads and process-wide registrations when the node is discarded. */
  void close();
}
