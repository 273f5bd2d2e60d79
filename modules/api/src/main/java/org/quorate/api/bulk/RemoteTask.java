package org.quorate.api.bulk;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Page;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Upid;
import org.quorate.operations.tasks.TaskEnd;

/**
 * One node's part of a cluster-wide action: a remote task whose log is streamed into the local one.
 *
 * @param nodes sends a request to the node that it names, including this one
 * @param caller the original caller, so that the node checks that user's permissions
 */
public record RemoteTask(
    Function<Request, @Nullable Object> nodes, Caller caller, NodeName node, Progress log) {
  private static final Duration EVERY = Duration.ofMillis(500);

  /** A node that does not respond for a minute may have failed; its task is no longer followed. */
  private static final Duration SILENT_MAX = Duration.ofMinutes(1);

  private static final int LINES = 1000;
  private static final String WARNING = "WARN: ";

  /**
   * Returns when the node's task has ended; an interrupt stops it.
   *
   * @return whether it is known to have succeeded; if not, the log has the reason
   */
  public boolean run(String action, Map<String, String> parameters) throws InterruptedException {
    String upid;
    try {
      upid = String.valueOf(ask(Verb.POST, "/" + action, parameters));
    } catch (ApiException refused) {
      log.warn("node '" + node + "': " + refused.sentence());
      return false;
    }
    return follow(upid);
  }

  /** The same for a task that has been started. */
  public boolean follow(String upid) throws InterruptedException {
    return follow(upid, System::nanoTime);
  }

  boolean follow(String upid, LongSupplier nanoTime) throws InterruptedException {
    String task = "/tasks/" + Upid.pathSegment(upid);
    try {
      return watch(task, nanoTime);
    } catch (InterruptedException stop) {
      try {
        var unused = ask(Verb.DELETE, task, Map.of());
      } catch (ApiException away) {
        log.warn("cannot stop the task on node '" + node + "': " + away.sentence());
      }
      throw stop;
    }
  }

  private boolean watch(String task, LongSupplier nanoTime) throws InterruptedException {
    long seen = 0;
    OptionalLong silentSince = OptionalLong.empty();
    while (true) {
      try {
        Map<?, ?> state =
            ask(Verb.GET, task + "/status", Map.of()) instanceof Map<?, ?> known ? known : Map.of();
        long before;
        do {
          before = seen;
          seen = copy(task, seen);
        } while (seen - before == LINES);
        if ("stopped".equals(state.get("status"))) {
          return TaskEnd.isSuccess(String.valueOf(state.get("exitstatus")));
        }
        silentSince = OptionalLong.empty();
      } catch (ApiException away) {
        // Not a number of attempts: each request to a dead host lasts until its timeout.
        long now = nanoTime.getAsLong();
        if (silentSince.isEmpty()) {
          silentSince = OptionalLong.of(now);
        } else if (now - silentSince.getAsLong() >= SILENT_MAX.toNanos()) {
          log.warn("node '" + node + "' became unreachable: " + away.sentence());
          return false;
        }
      }
      Thread.sleep(EVERY);
    }
  }

  /** Copies the new log lines and returns the number of lines seen so far. */
  private long copy(String task, long seen) {
    Object answer =
        ask(
            Verb.GET,
            task + "/log",
            Map.of("start", Long.toString(seen), "limit", Integer.toString(LINES)));
    List<?> rows = answer instanceof Page page ? page.rows() : List.of();
    long last = seen;
    for (Object row : rows) {
      if (row instanceof Map<?, ?> line && line.get("n") instanceof Number number) {
        if (number.longValue() > seen && !"no content".equals(line.get("t"))) {
          last = number.longValue();
          tell(String.valueOf(line.get("t")));
        }
      }
    }
    return last;
  }

  private void tell(String line) {
    if (line.startsWith(WARNING)) {
      log.warn(node + ": " + line.substring(WARNING.length()));
    } else if (line.startsWith("TASK ERROR: ")) {
      log.warn(node + ": " + line.substring("TASK ERROR: ".length()));
    } else if (!line.startsWith("TASK ")) {
      log.line(node + ": " + line);
    }
  }

  private @Nullable Object ask(Verb verb, String path, Map<String, String> parameters) {
    return nodes.apply(new Request(verb, "/nodes/" + node + path, parameters, caller));
  }
}
