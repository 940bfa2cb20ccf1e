// Presents one request as Kafka's socket server does, and passes its response to the simulator.
package org.kraftsim.engine.controller;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EnvelopeRequest;
import org.apache.kafka.common.requests.EnvelopeResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.kraftsim.engine.Addresses;
import org.kraftsim.engine.Effect;
import org.kraftsim.engine.Effects;
import org.kraftsim.engine.InboundRequest;

/** An admin request is put in an Envelope, as the broker that forwards it would do. */
final class ClientConnection {
  private static final KafkaPrincipalSerde PRINCIPALS = new DefaultKafkaPrincipalBuilder(null, null);
  private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

  private final InboundRequest request;
  private final Effects effects;
  private final RequestHeader header;
  private final ByteBuffer body;

  ClientConnection(InboundRequest request, Effects effects) {
    this.request = request;
    this.effects = effects;
    ByteBuffer bytes = request.body().serializeWithHeader(request.header());
    ApiKeys api = request.header().apiKey();
    if (api.forwardable && !api.clusterAction) {
      byte[] principal = PRINCIPALS.serialize(KafkaPrincipal.ANONYMOUS);
      AbstractRequest envelope = new EnvelopeRequest.Builder(bytes, principal, ADDRESS.getAddress()).build();
      bytes = envelope.serializeWithHeader(new RequestHeader(ApiKeys.ENVELOPE, envelope.version(), "forwarding", 0));
    }
    header = RequestHeader.parse(bytes);
    body = bytes;
  }

  ByteBuffer body() {
    return body;
  }

  /** Kafka refuses the requests for delegation tokens on a PLAINTEXT listener. */
  RequestContext context() {
    return new RequestContext(header, "", ADDRESS, Optional.empty(), KafkaPrincipal.ANONYMOUS, Addresses.LISTENER,
        SecurityProtocol.SASL_PLAINTEXT, ClientInformation.EMPTY, true, Optional.of(PRINCIPALS)) {
      @Override
      public Send buildResponseSend(AbstractResponse response) {
        Send send = super.buildResponseSend(response);
        respond(response);
        return send;
      }
    };
  }

  private void respond(AbstractResponse response) {
    if (!(response instanceof EnvelopeResponse envelope)) {
      request.respond(effects, response.data());
    } else if (envelope.error() == Errors.NONE) {
      effects.begin(Effect.SEND_RESPONSE).i64(request.token()).bytes(envelope.responseData()).end();
    } else {
      request.fail(effects, envelope.error().exception());
    }
  }
}
