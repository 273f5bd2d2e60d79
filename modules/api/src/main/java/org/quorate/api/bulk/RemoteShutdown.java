package org.quorate.api.bulk;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.guest.bulk.shutdown.ShutdownNodes;
import org.quorate.ha.files.ClusterShutdownMark;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ExplainedIOException;

/**
 * Sends the requests of a cluster shutdown to the nodes.
 *
 * @param nodes sends a request to the node that it names, including this one
 * @param options for the nodes' shutdown tasks
 */
record RemoteShutdown(
    Function<Request, @Nullable Object> nodes, Caller caller, Map<String, String> options)
    implements ShutdownNodes {
  private static final int FORBIDDEN = 403;

  @Override
  public Duration pauseDuration() {
    return ClusterShutdownMark.LIFETIME;
  }

  @Override
  public void pauseHa(NodeName node) throws IOException {
    try {
      ask(Verb.PUT, node, ClusterShutdownMethods.OF_A_NODE, Map.of());
    } catch (IOException failed) {
      if (failed.getCause() instanceof ApiException error && error.status() == FORBIDDEN) {
        throw new Refused(Refused.Reason.FORBIDDEN, error.message());
      }
      throw failed;
    }
  }

  @Override
  public void resumeHa(NodeName node) throws IOException {
    ask(Verb.DELETE, node, ClusterShutdownMethods.OF_A_NODE, Map.of());
  }

  @Override
  public void shutDownGuests(NodeName node, List<VmId> guests, Progress log)
      throws InterruptedException {
    Map<String, String> parameters = new HashMap<>(options);
    parameters.put("vms", guests.stream().map(VmId::toString).collect(Collectors.joining(",")));
    new RemoteTask(nodes, caller, node, log).run(ClusterShutdownMethods.OF_A_NODE, parameters);
  }

  @Override
  public void powerOff(NodeName node) throws IOException {
    ask(Verb.POST, node, "status", Map.of("command", "shutdown"));
  }

  private void ask(Verb verb, NodeName node, String path, Map<String, String> parameters)
      throws IOException {
    try {
      var unused =
          nodes.apply(new Request(verb, "/nodes/" + node + "/" + path, parameters, caller));
    } catch (ApiException failed) {
      throw new ExplainedIOException(failed.message(), failed);
    }
  }
}
