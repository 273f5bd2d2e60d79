package org.quorate.api.rest;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.StringTokenizer;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.JsonParameters;
import org.quorate.model.Message;

/**
 * The parameters of a request from its query and its body. The query wins; a body without a content
 * type is a form (both measured with clients that rely on it). Repeated keys and JSON arrays become
 * one text with NUL between the values, which {@code Call.list} takes apart.
 */
public final class RequestParameters {
  /** Browsers' cache buster, which means nothing. */
  private static final String CACHE_BUSTER = "_dc";

  private RequestParameters() {}

  /**
   * Merges query and body.
   *
   * @param rawQuery what follows the '?', still encoded; may be empty
   * @param contentType null when the header is absent
   * @throws ApiException status 400 when it cannot be read, 506 for another content type
   */
  public static Map<String, String> merge(
      String rawQuery, @Nullable String contentType, byte[] body) {
    Map<String, String> out = new LinkedHashMap<>();
    if (body.length > 0) {
      String text = new String(body, StandardCharsets.UTF_8);
      switch (mediaType(contentType)) {
        case "", "application/x-www-form-urlencoded" -> out.putAll(form(text));
        case "application/json" -> out.putAll(JsonBody.parameters(text));
        default ->
            throw new ApiException(
                506,
                Message.of(
                    "request.content-type",
                    "Content type not supported: send a form or application/json"));
      }
    }
    out.putAll(form(rawQuery));
    out.remove(CACHE_BUSTER);
    return out;
  }

  private static String mediaType(@Nullable String contentType) {
    if (contentType == null) {
      return "";
    }
    int end = contentType.indexOf(';');
    return (end < 0 ? contentType : contentType.substring(0, end)).strip().toLowerCase(Locale.ROOT);
  }

  private static Map<String, String> form(String text) {
    Map<String, StringJoiner> values = new LinkedHashMap<>();
    int count = 0;
    for (StringTokenizer pairs = new StringTokenizer(text.strip(), "&"); pairs.hasMoreTokens(); ) {
      if (++count > JsonParameters.MAX_PARAMETERS) {
        throw new ApiException(
            400,
            Message.of(
                "request.parameter-limit",
                "The request exceeds the limit of {max} parameters",
                JsonParameters.MAX_PARAMETERS));
      }
      String pair = pairs.nextToken();
      int equals = pair.indexOf('=');
      String name = decode(equals < 0 ? pair : pair.substring(0, equals));
      String value = equals < 0 ? "" : decode(pair.substring(equals + 1));
      values.computeIfAbsent(name, first -> new StringJoiner("\0")).add(value);
    }
    Map<String, String> out = new LinkedHashMap<>();
    values.forEach((name, joined) -> out.put(name, joined.toString()));
    return out;
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw new ApiException(
          400,
          Message.of(
              "request.parameter-encoding", "The parameters are not percent-encoded correctly"));
    }
  }
}
