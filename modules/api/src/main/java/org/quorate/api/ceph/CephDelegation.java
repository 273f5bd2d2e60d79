package org.quorate.api.ceph;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.function.Supplier;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Delegation;
import org.quorate.api.Method;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.JsonData;
import tools.jackson.databind.JsonNode;

/**
 * A node without Ceph leaves its health check and the methods below {@code /cluster/ceph} to one
 * with a monitor.
 */
public record CephDelegation(CephNode ceph, Supplier<Collection<NodeName>> online)
    implements Delegation {
  @Override
  public List<NodeName> nodesFor(Method method) {
    if (!method.path().startsWith(CephMethods.CLUSTER + "/") || ceph.hasClient()) {
      return List.of();
    }
    return monitorNodes();
  }

  /**
   * The output of {@code ceph status}, from this node or the first with a monitor that answers.
   * They are asked at once, because each waits 20 s for monitors without quorum.
   *
   * @throws IOException if Ceph does not respond
   * @throws Refused if no node could ask it
   */
  public JsonNode status(NodeForwarder others) throws IOException {
    if (ceph.hasClient()) {
      return ceph.json("status");
    }
    List<NodeName> nodes = monitorNodes();
    CompletionService<Object> answers = new ExecutorCompletionService<>(Thread::startVirtualThread);
    for (NodeName node : nodes) {
      var unused = answers.submit(() -> others.ask(node, statusRequest(node)));
    }
    try {
      return first(answers, nodes.size());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("asking for Ceph's status: interrupted");
    }
  }

  private static Request statusRequest(NodeName node) {
    return new Request(Verb.GET, "/nodes/" + node + "/ceph/status", Map.of(), Caller.LOCAL_ROOT);
  }

  private static JsonNode first(CompletionService<Object> answers, int count)
      throws IOException, InterruptedException {
    ApiException fromCeph = null;
    for (int i = 0; i < count; i++) {
      try {
        return JsonData.mapper().valueToTree(answers.take().get());
      } catch (ExecutionException ended) {
        if (!(ended.getCause() instanceof ApiException failed)) {
          throw new IllegalStateException(ended);
        }
        if (failed.isVerbatim() && failed.status() == 500) { // it may be that node's fault
          fromCeph = failed;
        }
      }
    }
    if (fromCeph != null) {
      throw new ExplainedIOException(fromCeph.message(), fromCeph);
    }
    throw new Refused(
        Message.of(
            "health.ceph.no-client",
            "this node has no Ceph client, and no node with a monitor answers"));
  }

  private List<NodeName> monitorNodes() {
    try {
      return ceph.otherMonitorNodes(online.get());
    } catch (IOException unreadable) {
      throw ApiException.failed(ErrorText.message(unreadable));
    }
  }
}
