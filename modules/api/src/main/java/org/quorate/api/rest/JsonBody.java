package org.quorate.api.rest;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.quorate.api.ApiException;
import org.quorate.api.JsonParameters;
import org.quorate.model.Message;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads a JSON body as {@link JsonParameters} describes it, token by token: the tree of a body of
 * nested values would take many times the body's size.
 */
final class JsonBody {
  private JsonBody() {}

  /**
   * The parameters of the body.
   *
   * @throws ApiException status 400 at the first token that is not allowed
   */
  static Map<String, String> parameters(String text) {
    try (JsonParser parser = JsonMapper.shared().createParser(text)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new ApiException(
            400, Message.of("request.body-not-object", "The body is not a JSON object"));
      }
      Map<String, String> out = members(parser);
      if (parser.nextToken() != null) {
        throw new ApiException(
            400,
            Message.of(
                "request.body-trailing-text", "The body is not JSON: text follows the object"));
      }
      return out;
    } catch (JacksonException malformed) {
      throw new ApiException(
          400,
          Message.of(
              "request.body-not-json",
              "The body is not JSON: {cause}",
              malformed.getOriginalMessage()));
    }
  }

  private static Map<String, String> members(JsonParser parser) {
    Map<String, String> out = new LinkedHashMap<>();
    for (int count = 1; parser.nextToken() == JsonToken.PROPERTY_NAME; count++) {
      if (count > JsonParameters.MAX_PARAMETERS) {
        throw new ApiException(
            400,
            Message.of(
                "request.parameter-limit",
                "The request exceeds the limit of {max} parameters",
                JsonParameters.MAX_PARAMETERS));
      }
      String name = parser.currentName();
      switch (parser.nextToken()) {
        case VALUE_NULL -> out.remove(name);
        case START_ARRAY -> out.put(name, list(parser, name));
        default -> out.put(name, scalar(parser, name));
      }
    }
    return out;
  }

  private static String list(JsonParser parser, String name) {
    StringJoiner items = new StringJoiner("\0");
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      items.add(scalar(parser, name));
    }
    return items.toString();
  }

  private static String scalar(JsonParser parser, String name) {
    return switch (parser.currentToken()) {
      case VALUE_TRUE -> "1";
      case VALUE_FALSE -> "0";
      case VALUE_STRING -> parser.getString();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue().toString();
      default ->
          throw ApiException.parameter(
              name, Message.of("parameter.nested", "a nested value is not allowed here"));
    };
  }
}
