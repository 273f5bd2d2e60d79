package org.quorate.api.bulk;

import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.tasks.TaskState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Upid;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.JsonData;
import org.quorate.operations.tasks.TaskEnd;

/**
 * Sends requests to the nodes of this cluster, as root@pam.
 *
 * @param api sends a request to the node that it names
 */
public record RootRequests(Function<Request, @Nullable Object> api) {
  /**
   * @param path below the node, beginning with a slash
   */
  public @Nullable Object call(
      Verb verb, NodeName node, String path, Map<String, String> parameters) throws IOException {
    return call(verb, "/nodes/" + node + path, parameters);
  }

  /** Calls any method. */
  public @Nullable Object call(Verb verb, String path, Map<String, String> parameters)
      throws IOException {
    try {
      return api.apply(new Request(verb, path, parameters, Caller.LOCAL_ROOT));
    } catch (ApiException failed) {
      throw new ExplainedIOException(
          new Message(
              failed.message().code(), failed.message().arguments(), failed.sentence().strip()),
          failed);
    }
  }

  /** Returns when the method's task has succeeded; an interrupt stops it. */
  public void task(
      Verb verb, NodeName node, String path, Map<String, String> parameters, Progress log)
      throws IOException, InterruptedException {
    String upid = String.valueOf(call(verb, node, path, parameters));
    new RemoteTask(api, Caller.LOCAL_ROOT, node, withoutWarnings(log)).follow(upid);
    Object state = call(Verb.GET, node, "/tasks/" + Upid.pathSegment(upid) + "/status", Map.of());
    Message status =
        JsonData.read(state, TaskState.class)
            .exitstatus()
            .orElseGet(() ->
                Message.of("remote.task-unknown", "the result of task {upid} is unknown", upid));
    if (!TaskEnd.isSuccess(status.text())) {
      throw new ExplainedIOException(status);
    }
  }

  /** The caller reports the task's error. */
  private static Progress withoutWarnings(Progress log) {
    return new Progress() {
      @Override
      public void line(String text) {
        log.line(text);
      }

      @Override
      public void warn(String text) {
        log.line(text);
      }
    };
  }
}
