// The API versions and the range of kraft.version that a controller of this release advertises.
package org.kraftsim.engine;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.common.KRaftVersion;

final class SupportedVersions {
  /** Earlier versions of the ApiVersions response omit features whose minimum level is 0. */
  private static final short FIRST_VERSION_WITH_LEVEL_ZERO = 4;

  private SupportedVersions() {}

  /** The stable versions of the APIs on a controller's listener. */
  static List<ApiVersion> apis() {
    List<ApiVersion> apis = new ArrayList<>();
    for (ApiKeys key : ApiKeys.controllerApis()) {
      short latest = key.latestVersion(false);
      if (latest < key.oldestVersion()) continue;
      apis.add(new ApiVersion().setApiKey(key.id).setMinVersion(key.oldestVersion()).setMaxVersion(latest));
    }
    return apis;
  }

  static SupportedVersionRange kraftVersions() {
    KRaftVersion[] versions = KRaftVersion.values();
    return new SupportedVersionRange(versions[0].featureLevel(), versions[versions.length - 1].featureLevel());
  }

  static ApiVersionsResponseData response(short version) {
    ApiVersionsResponseData response = new ApiVersionsResponseData();
    for (ApiVersion api : apis()) response.apiKeys().add(api);
    if (version >= FIRST_VERSION_WITH_LEVEL_ZERO) {
      SupportedVersionRange range = kraftVersions();
      response.supportedFeatures().add(new SupportedFeatureKey()
              .setName(KRaftVersion.FEATURE_NAME)
              .setMinVersion(range.min())
              .setMaxVersion(range.max()));
    }
    return response;
  }
}
