package org.quorate.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.Tasks;

/**
 * Answers requests locally, or forwards them to the node in the path or by a {@link Delegation}.
 */
public final class Dispatcher {
  /** Proxmox VE's alias for the node that receives the request. */
  private static final String THIS_NODE = "localhost";

  private final NodeName me;
  private final MethodTable table;
  private final Tasks tasks;
  private final NodeForwarder others;
  private final ChangeAttributor onBehalf;
  private final Delegation delegation;

  public Dispatcher(
      NodeName me,
      MethodTable table,
      Tasks tasks,
      NodeForwarder others,
      ChangeAttributor onBehalf) {
    this(me, table, tasks, others, onBehalf, Delegation.NONE);
  }

  public Dispatcher(
      NodeName me,
      MethodTable table,
      Tasks tasks,
      NodeForwarder others,
      ChangeAttributor onBehalf,
      Delegation delegation) {
    this.delegation = delegation;
    this.me = me;
    this.table = table;
    this.tasks = tasks;
    this.others = others;
    this.onBehalf = onBehalf;
  }

  /** Whether the method may be called without a login. */
  public boolean isOpen(Verb verb, String path) {
    try {
      return table.find(verb, path).method().permission() instanceof Permission.World;
    } catch (ApiException unknown) {
      return false;
    }
  }

  /**
   * Checks only the caller's privileges, for a connection that outlives its request.
   *
   * @throws ApiException status 401 or 403 if the caller has lost them
   */
  public void requireAdmitted(Request request) {
    var unused =
        table.check(
            table.find(request.verb(), request.path()), request.caller(), request.parameters());
  }

  /**
   * Answers one request.
   *
   * @return the data, or a {@link Page}
   * @throws ApiException every failure
   */
  public @Nullable Object answer(Request request) {
    try {
      return answered(request);
    } catch (ApiException error) {
      throw audited(request, error);
    } catch (Refused refused) {
      throw audited(request, ApiException.of(refused));
    }
  }

  private static ApiException audited(Request request, ApiException error) {
    AuditLog.record(request, error.status() + " " + error.sentence().strip());
    return error;
  }

  private @Nullable Object answered(Request request) {
    MethodTable.Found found = named(table.find(request.verb(), request.path()));
    Caller caller = request.caller();
    Method.Wait waits = found.method().waits().apply(request.parameters());
    if (found.method().target() == Target.NAMED_NODE) {
      // A request that is answered locally is checked together with its parameters.
      var unused = table.check(found, caller, request.parameters());
      NodeName node = node(found.variables());
      if (!node.equals(me)) {
        if (caller.forwarded()) {
          throw ApiException.failed(Message.of("forward.loop", "proxy loop detected"));
        }
        return others.ask(node, request.waitingFor(waits));
      }
    } else if (!caller.forwarded()) {
      List<NodeName> delegates = delegation.nodesFor(found.method());
      if (!delegates.isEmpty()) {
        var unused = table.check(found, caller, request.parameters());
        return askFirstReachable(delegates, request.waitingFor(waits));
      }
    }
    UserId user = caller.user();
    if (request.verb() == Verb.GET || user == null) {
      Supplier<@Nullable Object> read =
          () -> table.answer(found, caller, request.parameters(), tasks, null, request.warnings());
      return waits != Method.Wait.NOTHING
          ? OwnThread.<@Nullable Object>call(
              Thread.ofPlatform().daemon().name("storage-read"), read)
          : read.get();
    }
    Object answer =
        onBehalf.<@Nullable Object>call(
            user,
            () ->
                table.answer(
                    found,
                    caller,
                    request.parameters(),
                    tasks,
                    request.upload(),
                    request.warnings()));
    // A task's ID is logged, so that its result can be looked up.
    AuditLog.record(
        request, answer instanceof String task && task.startsWith("UPID:") ? task : "OK");
    return answer;
  }

  /** A change that may have reached one node is not sent to the next. */
  private @Nullable Object askFirstReachable(List<NodeName> nodes, Request request) {
    for (NodeName node : nodes.subList(0, nodes.size() - 1)) {
      try {
        return others.ask(node, request);
      } catch (ApiException failed) {
        boolean repeatable =
            failed.status() == NodeForwarder.CONNECT_FAILED
                || (failed.status() == NodeForwarder.ANSWER_FAILED && request.verb() == Verb.GET);
        if (!repeatable) {
          throw failed;
        }
      }
    }
    return others.ask(nodes.getLast(), request);
  }

  private MethodTable.Found named(MethodTable.Found found) {
    if (!THIS_NODE.equals(found.variables().get("node"))) {
      return found;
    }
    Map<String, String> variables = new LinkedHashMap<>(found.variables());
    variables.put("node", me.value());
    return new MethodTable.Found(found.method(), variables);
  }

  private static NodeName node(Map<String, String> variables) {
    try {
      return new NodeName(variables.getOrDefault("node", ""));
    } catch (InvalidInput refused) {
      throw ApiException.parameter(
          "node",
          Message.of(
              "parameter.node-name",
              "invalid format - value does not look like a valid node name"));
    }
  }
}
