package org.quorate.api.update;

import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.update.leader.NodeCalls;

/**
 * Sends the requests of a rolling update as root@pam.
 *
 * @param api sends a request to the node that it names
 */
public record RemoteNodes(Function<Request, @Nullable Object> api) implements NodeCalls {
  @Override
  public @Nullable Object get(String node, String path, Map<String, String> parameters)
      throws IOException {
    return call(Verb.GET, node, path, parameters);
  }

  @Override
  public @Nullable Object post(String node, String path, Map<String, String> parameters)
      throws IOException {
    return call(Verb.POST, node, path, parameters);
  }

  private @Nullable Object call(Verb verb, String node, String path, Map<String, String> parameters)
      throws IOException {
    try {
      return api.apply(
          new Request(verb, "/nodes/" + node + "/" + path, parameters, Caller.LOCAL_ROOT));
    } catch (ApiException failed) {
      throw new ExplainedIOException(
          new Message(
              failed.message().code(), failed.message().arguments(), failed.sentence().strip()),
          failed);
    }
  }
}
