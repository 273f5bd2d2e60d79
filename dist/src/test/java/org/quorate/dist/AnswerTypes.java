package org.quorate.dist;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.api.Method;
import org.quorate.api.schema.OpenApi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The console's TypeScript types, from the response schemas of the OpenAPI document. */
final class AnswerTypes {
  private AnswerTypes() {}

  static String of(List<Method> methods) {
    JsonNode document = JsonMapper.shared().valueToTree(OpenApi.of(methods, "1"));
    StringBuilder out =
        new StringBuilder("// Generated from the OpenAPI document by ApiPageTest. Do not edit.\n");
    for (var schema : document.at("/components/schemas").properties()) {
      out.append(
          "\nexport type %s = %s;\n".formatted(schema.getKey(), type(schema.getValue(), "")));
    }
    out.append(
        "\n/** The `data` of each method that declares its type. */\nexport type Answers = {\n");
    for (var path : document.path("paths").properties()) {
      for (var verb : path.getValue().properties()) {
        JsonNode data =
            verb.getValue().at("/responses/200/content/application~1json/schema/properties/data");
        if (!data.isMissingNode()) {
          out.append(
              "  '%s %s': %s;\n"
                  .formatted(
                      verb.getKey().toUpperCase(Locale.ROOT), path.getKey(), type(data, "  ")));
        }
      }
    }
    return out.append("};\n").toString();
  }

  /** The places in the OpenAPI document whose schema allows any value. */
  static List<String> untyped(List<Method> methods) {
    return emptySchemas("", JsonMapper.shared().valueToTree(OpenApi.of(methods, "1")))
        .filter(place -> !place.endsWith(" properties") && !place.contains(" CodedMessage "))
        .toList();
  }

  private static Stream<String> emptySchemas(String place, JsonNode json) {
    if (json.isArray()) {
      return json.valueStream().flatMap(one -> emptySchemas(place, one));
    }
    return json.isObject() && json.isEmpty()
        ? Stream.of(place.strip())
        : json.propertyStream()
            .flatMap(one -> emptySchemas(place + " " + one.getKey(), one.getValue()));
  }

  private static String type(JsonNode schema, String indent) {
    if (schema.has("$ref")) {
      return schema.path("$ref").asString().replaceFirst(".*/", "");
    }
    if (schema.has("enum")) {
      return union(schema.path("enum"), value -> value.toString().replace('"', '\''));
    }
    if (schema.has("anyOf")) {
      return union(schema.path("anyOf"), one -> type(one, indent));
    }
    String type = schema.has("type") ? schema.path("type").asString() : "unknown";
    return switch (type) {
      case "integer" -> "number";
      case "object" -> object(schema, indent);
      case "array" -> {
        String item = type(schema.path("items"), indent);
        yield (item.contains(" | ") || item.contains(" & ") ? "(" + item + ")" : item) + "[]";
      }
      default -> type;
    };
  }

  private static String union(JsonNode members, Function<JsonNode, String> written) {
    return members.valueStream().map(written).collect(Collectors.joining(" | "));
  }

  private static String object(JsonNode schema, String indent) {
    JsonNode others = schema.path("additionalProperties");
    String index = "[key: string]: " + type(others, indent);
    if (schema.path("properties").isEmpty()) {
      return "{ " + index + " }";
    }
    List<String> required = schema.path("required").valueStream().map(JsonNode::asString).toList();
    String inner = indent + "  ";
    StringBuilder out = new StringBuilder("{\n");
    for (var field : schema.path("properties").properties()) {
      String key = field.getKey();
      out.append(inner)
          .append(key.matches("[a-zA-Z]\\w*") ? key : "'" + key + "'")
          .append(required.contains(key) ? ": " : "?: ")
          .append(type(field.getValue(), inner))
          .append(";\n");
    }
    out.append(indent).append('}');
    // An index signature inside the object would have to cover the known keys too.
    return others.isMissingNode() ? out.toString() : out + " & { " + index + " }";
  }
}
