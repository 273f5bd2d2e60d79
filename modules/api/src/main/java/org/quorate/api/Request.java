package org.quorate.api;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One request, the same from REST and from the local socket.
 *
 * @param path after {@code /api2/json}, still percent-encoded
 * @param upload the file that it brings; null for nearly all
 */
public record Request(
    Verb verb,
    String path,
    Map<String, String> parameters,
    Caller caller,
    @Nullable Upload upload) {
  /** One without a file. */
  public Request(Verb verb, String path, Map<String, String> parameters, Caller caller) {
    this(verb, path, parameters, caller, null);
  }

  public Request {
    // In the order given: it is the order in which they get into configuration files.
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
  }

  /** Without the parameters' values, which may be passwords. */
  @Override
  public String toString() {
    return verb + " " + path + " " + parameters.keySet() + " by " + caller;
  }
}
