package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A REST request.
 *
 * @param path below {@code /api2/json}, percent-encoded
 */
public record Request(String verb, String path, Map<String, String> parameters) {
  /** Each parameter is given as {@code name=value}. */
  public static Request of(String verb, String path, String... parameters) {
    return new Request(verb, path, Map.of()).with(parameters);
  }

  static Request get(String path, String... parameters) {
    return of("GET", path, parameters);
  }

  static Request post(String path, String... parameters) {
    return of("POST", path, parameters);
  }

  static Request put(String path, String... parameters) {
    return of("PUT", path, parameters);
  }

  static Request delete(String path, String... parameters) {
    return of("DELETE", path, parameters);
  }

  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /** Adds or replaces parameters, each given as {@code name=value}. */
  Request with(String... more) {
    Map<String, String> all = new LinkedHashMap<>(parameters);
    for (String parameter : more) {
      int equals = parameter.indexOf('=');
      all.put(parameter.substring(0, equals), parameter.substring(equals + 1));
    }
    return new Request(verb, path, all);
  }

  String form() {
    return parameters.entrySet().stream()
        .map(parameter -> encode(parameter.getKey()) + "=" + encode(parameter.getValue()))
        .collect(Collectors.joining("&"));
  }

  @Override
  public String toString() {
    return verb + " " + path + (parameters.isEmpty() ? "" : " " + parameters);
  }
}
