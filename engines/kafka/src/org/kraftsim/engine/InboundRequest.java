// A Kafka request that a node has received, with the token that routes its response.
package org.kraftsim.engine;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

public record InboundRequest(long token, RequestHeader header, AbstractRequest body) {
  private static final ClassValue<Boolean> HAS_ERROR_MESSAGE = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      return Reflection.findMethod(type, "errorMessage") != null;
    }
  };

  /** Parses a request with its header. The simulator sends only versions that Hello has listed. */
  public static InboundRequest parse(long token, ByteBuffer bytes) {
    try {
      RequestHeader header = RequestHeader.parse(bytes);
      RequestContext context = new RequestContext(
          header, "", null, KafkaPrincipal.ANONYMOUS, Addresses.LISTENER, SecurityProtocol.PLAINTEXT, null, false);
      return new InboundRequest(token, header, context.parseRequest(bytes).request);
    } catch (RuntimeException e) {
      throw new HostException("cannot parse a Kafka request from the simulator", e);
    }
  }

  /** Emits SendResponse in the version of the request. */
  public void respond(Effects effects, ApiMessage response) {
    checkErrorMessage(effects, response);
    ResponseHeader responseHeader = header.toResponseHeader();
    ByteBuffer bytes;
    try {
      bytes = RequestUtils.serialize(responseHeader.data(), responseHeader.headerVersion(), response, body.version());
    } catch (RuntimeException e) {
      throw new HostException("cannot serialize the response to " + header, e);
    }
    effects.begin(Effect.SEND_RESPONSE).i64(token).bytes(bytes).end();
  }

  private void checkErrorMessage(Effects effects, ApiMessage response) {
    if (!HAS_ERROR_MESSAGE.get(response.getClass()) || (Short) Reflection.call(response, "errorCode") != 0) return;
    String message = (String) Reflection.call(response, "errorMessage");
    if (message == null || message.isEmpty()) return;
    boolean changesVoters = header.apiKey() == ApiKeys.ADD_RAFT_VOTER || header.apiKey() == ApiKeys.REMOVE_RAFT_VOTER;
    Invariant.RESPONSES_MATCH_STATE.violated(effects,
        "a successful response to " + header.apiKey().name + " has the error message " + message,
        changesVoters ? "KAFKA-18061" : "");
  }

  /** Emits the error response that Kafka's server sends when a handler fails. */
  public void fail(Effects effects, Throwable error) {
    respond(effects, body.getErrorResponse(0, error).data());
  }
}
