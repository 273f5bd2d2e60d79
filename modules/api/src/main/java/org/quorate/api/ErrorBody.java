package org.quorate.api;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.json.CodedText;

/**
 * The JSON form of an error: {@code message} and {@code errors}, each with a coded form if it has a
 * code.
 */
public final class ErrorBody {
  private static final String MESSAGE = "message";
  private static final String ERRORS = "errors";

  private ErrorBody() {}

  public static Map<String, @Nullable Object> write(ApiException error) {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    body.put(MESSAGE, error.sentence().stripTrailing() + "\n");
    if (!error.errors().isEmpty()) {
      body.put(ERRORS, error.errors());
    }
    body.putAll(codes(error));
    return body;
  }

  /** Only the coded forms, for a reply that has its own layout for the texts. */
  public static Map<String, @Nullable Object> codes(ApiException error) {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    putCoded(body, MESSAGE + CodedText.SUFFIX, error.message());
    // Not inside "errors": clients expect only strings there.
    Map<String, @Nullable Object> coded = new LinkedHashMap<>();
    error.parameterMessages().forEach((name, why) -> putCoded(coded, name, why));
    if (!coded.isEmpty()) {
      body.put(ERRORS + CodedText.SUFFIX, coded);
    }
    return body;
  }

  /** Reads another node's error. Nodes of 0.3.0 send no codes. */
  public static ApiException read(int status, Map<?, ?> body) {
    Map<?, ?> coded =
        body.get(ERRORS + CodedText.SUFFIX) instanceof Map<?, ?> sent ? sent : Map.of();
    Map<String, Message> errors = new LinkedHashMap<>();
    if (body.get(ERRORS) instanceof Map<?, ?> given) {
      given.forEach((name, why) ->
          errors.put(
              String.valueOf(name), CodedText.message(String.valueOf(why), coded.get(name))));
    }
    Message why =
        body.get(MESSAGE) instanceof String sent
            ? CodedText.message(sent.stripTrailing(), body.get(MESSAGE + CodedText.SUFFIX))
            : Message.of("request.status", "status {status}", status);
    return ApiException.remote(status, why, errors);
  }

  private static void putCoded(Map<String, @Nullable Object> json, String key, Message message) {
    if (!message.code().equals(Message.VERBATIM)) {
      json.put(key, CodedText.write(message));
    }
  }
}
