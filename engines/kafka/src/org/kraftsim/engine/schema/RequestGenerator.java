// Generates requests by walking the message schemas of the running release.
package org.kraftsim.engine.schema;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.kraftsim.engine.Addresses;
import org.kraftsim.engine.HostException;
import org.kraftsim.engine.Reflection;

/** A new API or field is generated without a change here. Each run favours some APIs and omits others. */
public final class RequestGenerator {
  /** The APIs that need a coordinator, an authorizer, telemetry or the socket server, which brokers do not run. */
  private static final Pattern NOT_SERVED =
      Pattern.compile("Group|Txn|Transaction|Share|Coordinator|Heartbeat|Offset(Commit|Fetch|Delete)|ProducerId"
          + "|Sasl|Telemetry|Token|ApiVersions|ConfigResources|Acls");
  private static final List<ApiKeys> BROKER_APIS =
      ApiKeys.apisForListener(ApiMessageType.ListenerType.BROKER)
          .stream()
          .filter(api -> !api.forwardable && !api.clusterAction && !NOT_SERVED.matcher(api.name).find())
          .toList();
  private static final Pattern CONCERNS_PARTITIONS =
      Pattern.compile("Topics|Partition|Leader|AlterConfigs|Records|Offsets|Produce$|Fetch");
  private static final int[] WEIGHTS = {0, 1, 1, 4};
  private static final int MAX_RECORDS_PER_OPERATION = 10_000;

  private final long runSeed;
  private final Vocabulary vocabulary;
  private final List<Runnable> notes = new ArrayList<>(); // of the request in progress, which may be discarded

  public RequestGenerator(long runSeed, Vocabulary vocabulary) {
    this.runSeed = runSeed;
    this.vocabulary = vocabulary;
    if (!Inputs.declare(ApiKeys.PRODUCE.name)) return;
    for (ApiKeys api : ApiKeys.apisForListener(ApiMessageType.ListenerType.BROKER)) Inputs.declare(api.name);
    TopicSettings.declare();
  }

  /** A number below {@code bound} that all nodes of a run agree on. */
  public static int choiceOfRun(long runSeed, String subject, int bound) {
    return new java.util.SplittableRandom(runSeed * 1_000_003 + subject.hashCode()).nextInt(bound);
  }

  /** {@code carried} has the newest version of each API that the simulator can send to a controller. */
  public ByteBuffer forController(Map<ApiKeys, Short> carried) {
    List<ApiKeys> apis = carried.keySet().stream().filter(api -> api.forwardable).toList();
    return generate(apis, api -> (short) Math.min(carried.get(api), api.latestVersion(false)));
  }

  /** In any version that the broker accepts. */
  public ByteBuffer forBroker() {
    return generate(BROKER_APIS, api -> {
      short newest = api.latestVersion(false);
      return vocabulary.chance(2) ? newest : (short) vocabulary.between(api.oldestVersion(), newest);
    });
  }

  private ApiKeys choose(List<ApiKeys> apis) {
    List<ApiKeys> weighted = new ArrayList<>();
    for (ApiKeys api : apis) {
      int weight = WEIGHTS[choiceOfRun(runSeed, api.name, WEIGHTS.length)];
      weighted.addAll(Collections.nCopies(CONCERNS_PARTITIONS.matcher(api.name).find() ? 6 * weight : weight, api));
    }
    return vocabulary.among(weighted.isEmpty() ? apis : weighted);
  }

  /** Repeats until Kafka can parse the request, because its socket server would close the connection otherwise. */
  private ByteBuffer generate(List<ApiKeys> apis, Function<ApiKeys, Short> versions) {
    for (int attemptsLeft = 1000;; attemptsLeft--) {
      ApiKeys api = attemptsLeft > 900 ? choose(apis) : vocabulary.among(apis);
      short version = versions.apply(api);
      RequestHeader header = new RequestHeader(api, version, "schema", 0);
      RequestContext context = new RequestContext(
          header, "", null, KafkaPrincipal.ANONYMOUS, Addresses.LISTENER, SecurityProtocol.PLAINTEXT, null, false);
      notes.clear();
      Struct body = struct(api, api.name, api.messageType.requestSchemas()[version]);
      ByteBuffer bytes = ByteBuffer.allocate(body.sizeOf());
      body.writeTo(bytes);
      try {
        AbstractRequest parsed = context.parseRequest(bytes.flip()).request;
        if (KnownTriggers.areAvoided(runSeed) && KnownTriggers.include(parsed.data(), vocabulary.hasElr())) continue;
        ByteBuffer request = parsed.serializeWithHeader(header);
        Inputs.use(api.name);
        notes.forEach(Runnable::run);
        return request;
      } catch (RuntimeException e) {
        if (attemptsLeft <= 0) throw new HostException("cannot generate a request of " + api.name, e);
      }
    }
  }

  private Struct struct(ApiKeys api, String path, Schema schema) {
    Struct struct = new Struct(schema);
    for (BoundField field : schema.fields()) {
      if (field.def.type instanceof TaggedFields tagged) {
        Map<?, ?> fields = (Map<?, ?>) Reflection.get(tagged, "fields"); // 3.9 has no accessor
        new TreeMap<>(fields).values().forEach(each -> Inputs.declare(path + "." + ((Field) each).name));
        struct.set(field, new TreeMap<Integer, Object>());
      } else {
        struct.set(field, value(api, path + "." + field.def.name, field.def.type));
      }
    }
    return struct;
  }

  private Object value(ApiKeys api, String path, Type type) {
    if (type instanceof Schema schema) return struct(api, path, schema);
    if (type.isArray()) return array(api, path, type);
    Object value = vocabulary.value(api, path, type);
    notes.add(() -> Inputs.note(path, value));
    return value;
  }

  /** Kafka's clients build arrays from maps and sets, so the elements differ in their keys. */
  private Object[] array(ApiKeys api, String path, Type type) {
    int length = vocabulary.length(path, type.isNullable());
    if (length == 0 && type.isNullable()) return null;
    Map<Object, Object> elements = new LinkedHashMap<>();
    for (int i = 0; i < length; i++) {
      Object element = value(api, path, type.arrayElementType().orElseThrow());
      elements.putIfAbsent(element instanceof Struct struct ? struct.get(struct.schema().get(0)) : element, element);
    }
    boolean exceedsLimit = api == ApiKeys.CREATE_ACLS && choiceOfRun(runSeed, path, 4) == 0 && vocabulary.chance(4);
    return exceedsLimit ? beyondLimit((Struct) elements.values().iterator().next()) : elements.values().toArray();
  }

  /** Numbered copies of the element, whose records do not fit into one operation of the controller. */
  private static Object[] beyondLimit(Struct element) {
    return IntStream.rangeClosed(0, MAX_RECORDS_PER_OPERATION)
        .mapToObj(number -> {
          Struct copy = new Struct(element.schema());
          for (BoundField field : element.schema().fields()) {
            copy.set(field, field.def.name.endsWith("name") ? element.get(field) + "-" + number : element.get(field));
          }
          return copy;
        })
        .toArray();
  }
}
