// The interface between a node and the metadata controller that runs on it.
package org.kraftsim.engine;

import java.nio.ByteBuffer;

/** An exception from any method becomes a Fault effect, unless it is a {@link HostException}. */
public interface NodeController {
  /** Handles the operation ControllerRequest. The response must end with ControllerState. */
  void request(long token, long arrivalNanos, ByteBuffer request);

  /** Handles the operation ControllerPoll. The response must end with ControllerState. */
  void poll(long arrivalNanos, int epoch, long committedEnd);

  /** Handles the operation ChannelEvent. The response must end with ControllerState. */
  void onChannelEvent(int peer, ByteBuffer response);

  /** Handles the operation Generate. */
  void generate(FieldReader in);

  /** Returns false, without a response, if the jars lack Kafka's ControllerApis. */
  boolean answerApiVersions(InboundRequest request);

  /** Lets the listeners take what the Raft client has committed. The MetadataLoader may write a snapshot. */
  void afterRaftPoll();
}
