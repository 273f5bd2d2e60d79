package org.quorate.api.schema;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.api.Answering;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;

/**
 * The method table as an <a href="https://spec.openapis.org/oas/v3.1.1.html">OpenAPI 3.1</a>
 * document, which programs read to check calls or to make clients.
 */
public final class OpenApi {
  private static final Pattern VARIABLE = Pattern.compile("\\{([^}]+)}");
  private static final String FORM = "application/x-www-form-urlencoded";

  private OpenApi() {}

  /**
   * @param version the product's
   * @return JSON data
   */
  public static Map<String, Object> of(Collection<Method> table, String version) {
    Map<String, Map<String, Object>> paths = new TreeMap<>();
    AnswerSchemas answers = new AnswerSchemas();
    for (Method method : table) {
      paths
          .computeIfAbsent(method.path(), path -> new TreeMap<>())
          .put(method.verb().name().toLowerCase(Locale.ROOT), operation(method, answers));
    }
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("openapi", "3.1.1");
    document.put("info", Map.of("title", "Quorate", "version", version));
    document.put("servers", List.of(Map.of("url", "/api2/json")));
    document.put("paths", paths);
    document.put(
        "components",
        Map.of(
            "schemas",
            answers.named(),
            "securitySchemes",
            Map.of(
                "token", Map.of("type", "apiKey", "in", "header", "name", "Authorization"),
                "ticket", Map.of("type", "apiKey", "in", "cookie", "name", "PVEAuthCookie"))));
    return document;
  }

  private static Map<String, Object> operation(Method method, AnswerSchemas answers) {
    Map<String, Object> operation = new LinkedHashMap<>();
    operation.put("operationId", id(method));
    operation.put("summary", method.description());
    operation.put("tags", Stream.of(method.path().split("/")).skip(1).limit(1).toList());
    Parameters schema = method.parameters();
    boolean body = method.verb() == Verb.POST || method.verb() == Verb.PUT;
    List<Object> inPath = new ArrayList<>();
    List<String> variables =
        VARIABLE.matcher(method.path()).results().map(found -> found.group(1)).toList();
    variables.forEach(name -> inPath.add(parameter(name, "path", true, variable(schema, name))));
    List<Parameters.Declared> given =
        schema.declared().stream().filter(one -> !variables.contains(one.name())).toList();
    if (body) {
      Map<String, Object> fields = fields(given, schema);
      if (!fields.isEmpty()) {
        Map<String, Object> content = Map.of("schema", fields);
        operation.put(
            "requestBody", Map.of("content", Map.of(FORM, content, "application/json", content)));
      }
    } else {
      for (Parameters.Declared one : given) {
        inPath.add(parameter(one.name(), "query", one.required(), described(one)));
      }
    }
    if (!inPath.isEmpty()) {
      operation.put("parameters", inPath);
    }
    operation.put("responses", Map.of("200", response(method, answers)));
    operation.put(
        "security",
        method.permission() instanceof Permission.World
            ? List.of()
            : List.of(Map.of("token", List.of()), Map.of("ticket", List.of())));
    operation.put("x-quorate-permission", Permissions.sentence(method.permission()));
    return operation;
  }

  private static Map<String, Object> response(Method method, AnswerSchemas answers) {
    Map<String, Object> response = new LinkedHashMap<>();
    response.put("description", "The result, in \"data\".");
    if (method.handler() instanceof Answering typed) {
      Map<String, Object> body =
          Map.of("type", "object", "properties", Map.of("data", answers.of(typed.type())));
      response.put("content", Map.of("application/json", Map.of("schema", body)));
    }
    return response;
  }

  /** {@code getNodesNodeQemuVmidConfig}: unique, and a valid identifier in every language. */
  private static String id(Method method) {
    StringBuilder id = new StringBuilder(method.verb().name().toLowerCase(Locale.ROOT));
    Matcher words = Pattern.compile("[A-Za-z0-9]+").matcher(method.path());
    while (words.find()) {
      id.append(words.group().substring(0, 1).toUpperCase(Locale.ROOT))
          .append(words.group().substring(1));
    }
    return id.toString();
  }

  private static Map<String, Object> variable(Parameters schema, String name) {
    return schema.declared().stream()
        .filter(one -> one.name().equals(name))
        .findFirst()
        .map(OpenApi::described)
        .orElseGet(() -> name.equals("vmid") ? type(Type.VMID) : type(Type.STRING));
  }

  private static Map<String, Object> parameter(
      String name, String in, boolean required, Map<String, Object> schema) {
    Map<String, Object> parameter = new LinkedHashMap<>();
    parameter.put("name", name);
    parameter.put("in", in);
    parameter.put("required", required);
    parameter.put("schema", schema);
    return parameter;
  }

  private static Map<String, Object> fields(List<Parameters.Declared> given, Parameters schema) {
    Map<String, Object> fields = new LinkedHashMap<>();
    Map<String, Object> properties = new LinkedHashMap<>();
    given.forEach(one -> properties.put(one.name(), described(one)));
    Map<String, Object> families = new LinkedHashMap<>();
    for (Parameters.Family family : schema.families()) {
      Map<String, Object> type = type(family.type());
      type.put("description", family.description());
      families.put("^(?:" + family.names().pattern() + ")$", type);
    }
    if (properties.isEmpty() && families.isEmpty()) {
      return fields;
    }
    fields.put("type", "object");
    fields.put("properties", properties);
    if (!families.isEmpty()) {
      fields.put("patternProperties", families);
    }
    List<String> required =
        given.stream().filter(Parameters.Declared::required).map(one -> one.name()).toList();
    if (!required.isEmpty()) {
      fields.put("required", required);
    }
    if (!schema.needs().isEmpty()) {
      Map<String, List<String>> needs = new LinkedHashMap<>();
      schema
          .needs()
          .forEach(need ->
              needs.computeIfAbsent(need.name(), n -> new ArrayList<>()).add(need.needed()));
      fields.put("dependentRequired", needs);
    }
    fields.put("additionalProperties", false);
    return fields;
  }

  private static Map<String, Object> described(Parameters.Declared parameter) {
    Map<String, Object> type = type(parameter.type());
    type.put("description", parameter.description());
    return type;
  }

  /** A type as JSON schema has it. */
  private static Map<String, Object> type(Type type) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("type", type.schema());
    switch (type) {
      case Type.Text(int min, int max, var pattern, _) -> {
        if (min > 0) {
          out.put("minLength", min);
        }
        out.put("maxLength", max);
        if (pattern != null) {
          out.put("pattern", "^(?:" + pattern.pattern() + ")$");
        }
      }
      case Type.Whole(long min, long max) -> {
        out.put("minimum", min);
        out.put("maximum", max);
      }
      case Type.OneOf(List<String> values) -> out.put("enum", values);
      case Type.Items() -> out.put("items", Map.of("type", "string"));
      case Type.Name(var what, var check) -> out.put("format", what.text().replace(' ', '-'));
      case Type.Real real -> {}
      case Type.Bool flag -> {}
      case Type.NotHere refused -> out.put("deprecated", true);
    }
    return out;
  }
}
