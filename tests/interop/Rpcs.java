// Prints requests and answers as Kafka's own classes write them, in every flexible version, with something in each
// field: java -cp "$(tools/real_cluster/kafka_jars)/*" tests/interop/Rpcs.java CreateAcls DeleteAcls ...
// The lines have the form of those that were captured between real nodes (README.md).
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;

public class Rpcs {
    static final JsonNodeFactory MAKE = JsonNodeFactory.instance;

    record Versions(int first, int last) {
        static Versions of(String text) {
            String[] ends = text.split("-");
            int first = Integer.parseInt(ends[0].replace("+", ""));
            return new Versions(first, text.endsWith("+") ? Short.MAX_VALUE : ends.length > 1 ? Integer.parseInt(ends[1]) : first);
        }
        boolean contain(int version) { return first <= version && version <= last; }
    }

    static JsonNode value(String type, JsonNode field, int version) {
        if (type.startsWith("[]")) return MAKE.arrayNode().add(value(type.substring(2), field, version));
        return switch (type) {
            case "bool" -> MAKE.booleanNode(!field.path("default").asBoolean());
            case "int8" -> MAKE.numberNode(5);
            case "int16" -> MAKE.numberNode(41);
            case "int32" -> MAKE.numberNode(70_000);
            case "int64" -> MAKE.numberNode(5_000_000_000L);
            case "float64" -> MAKE.numberNode(12.5);
            case "string" -> MAKE.textNode(field.get("name").asText());
            case "bytes" -> MAKE.binaryNode(new byte[] {1, 2, 3});
            default -> struct(field, version);
        };
    }

    static ObjectNode struct(JsonNode declared, int version) {
        ObjectNode object = MAKE.objectNode();
        for (JsonNode field : declared.get("fields")) {
            if (!Versions.of(field.get("versions").asText()).contain(version)) continue;
            String name = field.get("name").asText();
            object.set(name.substring(0, 1).toLowerCase() + name.substring(1), value(field.get("type").asText(), field, version));
        }
        return object;
    }

    public static void main(String[] names) throws Exception {
        ObjectMapper json = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);
        for (String api : names) {
            for (String side : new String[] {"Request", "Response"}) {
                JsonNode schema = json.readTree(Rpcs.class.getResourceAsStream("/common/message/" + api + side + ".json"));
                Versions versions = Versions.of(schema.get("validVersions").asText());
                Versions flexible = Versions.of(schema.get("flexibleVersions").asText());
                int key = schema.get("apiKey").asInt();
                Class<?> converter = Class.forName("org.apache.kafka.common.message." + api + side + "DataJsonConverter");
                Class<?> data = Class.forName("org.apache.kafka.common.message." + api + side + "Data");
                for (int version = Math.max(versions.first(), flexible.first()); version <= versions.last(); ++version) {
                    Message message = (Message) converter.getMethod("read", JsonNode.class, short.class)
                        .invoke(null, struct(schema, version), (short) version);
                    ByteBuffer body = MessageUtil.toByteBufferAccessor(message, (short) version).buffer();
                    ByteBuffer all = ByteBuffer.allocate(body.remaining() + 20);
                    if (side.equals("Request")) all.putShort((short) key).putShort((short) version);
                    all.putInt(7);
                    if (side.equals("Request")) all.putShort((short) 1).put((byte) 'c');
                    all.put((byte) 0).put(body).flip();
                    byte[] bytes = new byte[all.remaining()];
                    all.get(bytes);
                    ObjectNode line = MAKE.objectNode();
                    line.put("type", side.toLowerCase()).put("api", api).put("apiKey", key).put("apiVersion", version);
                    line.set("body", (JsonNode) converter.getMethod("write", data, short.class).invoke(null, message, (short) version));
                    System.out.println(json.writeValueAsString(line.put("hex", HexFormat.of().formatHex(bytes))));
                }
            }
        }
    }
}
