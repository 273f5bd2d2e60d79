package org.quorate.api;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * One request, the same from REST and from the local socket.
 *
 * @param path after {@code /api2/json}, still percent-encoded
 * @param upload the uploaded file; null for nearly all requests
 * @param warnings receives the warnings of a successful call; those of a task are in its log
 * @param waits that of its method, once the {@link Dispatcher} forwards it
 */
public record Request(
    Verb verb,
    String path,
    Map<String, String> parameters,
    Caller caller,
    @Nullable Upload upload,
    Consumer<Message> warnings,
    Method.Wait waits) {
  private static final Consumer<Message> DISCARDED = _ -> {};

  /** A request whose method has not been looked up. */
  public Request(
      Verb verb,
      String path,
      Map<String, String> parameters,
      Caller caller,
      @Nullable Upload upload,
      Consumer<Message> warnings) {
    this(verb, path, parameters, caller, upload, warnings, Method.Wait.NOTHING);
  }

  /** A request whose warnings nobody reads. */
  public Request(
      Verb verb,
      String path,
      Map<String, String> parameters,
      Caller caller,
      @Nullable Upload upload) {
    this(verb, path, parameters, caller, upload, DISCARDED);
  }

  /** A request without an upload. */
  public Request(Verb verb, String path, Map<String, String> parameters, Caller caller) {
    this(verb, path, parameters, caller, null);
  }

  public Request {
    // Keeps the given order, in which they are written to configuration files.
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
  }

  public Request waitingFor(Method.Wait what) {
    return new Request(verb, path, parameters, caller, upload, warnings, what);
  }

  /** Without the parameters' values, which may be passwords. */
  @Override
  public String toString() {
    return verb + " " + path + " " + parameters.keySet() + " by " + caller;
  }
}
