// The delegation token cache, which a Kafka server fills from committed records and its controller reads.
package org.kraftsim.engine.controller;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.metadata.DelegationTokenRecord;
import org.apache.kafka.common.metadata.RemoveDelegationTokenRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.kraftsim.engine.HostException;

final class DelegationTokens {
  /** The value of delegation.token.secret.key on all simulated nodes. */
  static final String SECRET_KEY = "kraftsim";
  private static final String ALGORITHM = "HmacSHA512";

  private final DelegationTokenCache cache = new DelegationTokenCache(List.of());

  DelegationTokenCache cache() {
    return cache;
  }

  void load(List<Batch<ApiMessageAndVersion>> snapshot) {
    for (TokenInformation token : new ArrayList<>(cache.tokens())) cache.removeCache(token.tokenId());
    commit(snapshot);
  }

  void commit(List<Batch<ApiMessageAndVersion>> batches) {
    for (Batch<ApiMessageAndVersion> batch : batches) {
      for (ApiMessageAndVersion record : batch.records()) {
        if (record.message() instanceof DelegationTokenRecord token) {
          TokenInformation information = DelegationTokenData.fromRecord(token).tokenInformation();
          byte[] hmac = hmac(token.tokenId().getBytes(StandardCharsets.UTF_8));
          cache.updateCache(new DelegationToken(information, hmac), Map.of());
        } else if (record.message() instanceof RemoveDelegationTokenRecord removal) {
          cache.removeCache(removal.tokenId());
        }
      }
    }
  }

  /** Simulated clients send a token's ID where Kafka expects its HMAC. */
  static void replaceIdWithHmac(ApiMessage request) {
    if (request instanceof RenewDelegationTokenRequestData renewal) renewal.setHmac(hmac(renewal.hmac()));
    if (request instanceof ExpireDelegationTokenRequestData expiry) expiry.setHmac(hmac(expiry.hmac()));
  }

  private static byte[] hmac(byte[] tokenId) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(SECRET_KEY.getBytes(StandardCharsets.UTF_8), ALGORITHM));
      return mac.doFinal(tokenId);
    } catch (GeneralSecurityException e) {
      throw new HostException("this JDK cannot compute " + ALGORITHM, e);
    }
  }
}
