package org.quorate.lab.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A method of the daemon's table, as {@code quorate api schema} describes it. */
record ApiMethod(String verb, String path, boolean needsLogin, List<Parameter> parameters) {
  record Parameter(String name, boolean inPath, boolean required, JsonNode schema) {
    boolean isBoolean() {
      return schema.path("type").asString("").equals("boolean");
    }

    /** The values of an enumeration, or none. */
    List<String> choices() {
      return schema.path("enum").valueStream().map(JsonNode::asString).toList();
    }
  }

  static List<ApiMethod> parse(String openApi) {
    List<ApiMethod> methods = new ArrayList<>();
    for (var path : JsonMapper.shared().readTree(openApi).path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        String verb = operation.getKey().toUpperCase(Locale.ROOT);
        JsonNode security = operation.getValue().path("security");
        boolean needsLogin = security.isMissingNode() || !security.isEmpty();
        methods.add(
            new ApiMethod(verb, path.getKey(), needsLogin, parameters(operation.getValue())));
      }
    }
    return methods;
  }

  private static List<Parameter> parameters(JsonNode operation) {
    List<Parameter> parameters = new ArrayList<>();
    for (JsonNode parameter : operation.path("parameters")) {
      parameters.add(
          new Parameter(
              parameter.path("name").asString(),
              parameter.path("in").asString().equals("path"),
              parameter.path("required").asBoolean(),
              parameter.path("schema")));
    }
    JsonNode body = operation.at("/requestBody/content/application~1json/schema");
    List<String> required = body.path("required").valueStream().map(JsonNode::asString).toList();
    for (var property : body.path("properties").properties()) {
      String name = property.getKey();
      parameters.add(new Parameter(name, false, required.contains(name), property.getValue()));
    }
    parameters.removeIf(parameter -> parameter.schema().path("deprecated").asBoolean(false));
    return parameters;
  }

  boolean reads() {
    return verb.equals("GET");
  }

  @Override
  public String toString() {
    return verb + " " + path;
  }
}
