package org.quorate.api.lxcnodes;

import static org.quorate.api.lxcnodes.ContainerTargetMethods.INCOMING;
import static org.quorate.api.lxcnodes.ContainerTargetMethods.OBSTACLES;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.guests.ObstacleAnswer;
import org.quorate.blocks.stream.StreamEndpoint;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.moving.Migration;
import org.quorate.linux.process.Deadline;
import org.quorate.migration.nodes.ContainerTarget;
import org.quorate.migration.nodes.VolumeRequest;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.CodedText;
import org.quorate.operations.tasks.TaskEnd;

/** The client for another node's {@link ContainerTargetMethods}, called as root. */
public record RemoteContainerTarget(NodeName node, NodeForwarder others)
    implements ContainerTarget {
  private static final int NO_SUCH_METHOD = 501;

  /** The request was sent, but no response arrived. */
  private static final int ANSWER_FAILED = 596;

  private static final Duration FILE_WAIT = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(100);

  /** Longer than a start takes with all of its own time limits. */
  private static final Duration START_LIMIT = Duration.ofMinutes(10);

  @Override
  public List<StartObstacle> obstacles(VmId vmid) throws IOException {
    return ObstacleAnswer.read(node, call(Verb.GET, "/lxc/" + vmid + OBSTACLES, Map.of()));
  }

  @Override
  public void allocate(Migration migration, List<VolumeRequest> volumes) throws IOException {
    String text = volumes.stream().map(VolumeRequest::toString).collect(Collectors.joining(","));
    var unused = ask(Verb.POST, "", migration, text.isEmpty() ? Map.of() : Map.of("volumes", text));
  }

  @Override
  public StreamEndpoint open(Migration migration, Optional<String> network) throws IOException {
    return StreamAnswer.read(
        node,
        ask(
            Verb.POST,
            "/open",
            migration,
            network.map(cidr -> Map.of("network", cidr)).orElse(Map.of())));
  }

  @Override
  public void confirm(Migration migration) throws IOException {
    var unused = ask(Verb.PUT, "", migration, Map.of());
  }

  @Override
  public boolean arrive(Migration migration) throws IOException {
    return Flag.isOn(
        String.valueOf(ask(Verb.POST, "/finish", migration, Map.of()).get("complete")));
  }

  @Override
  public void drop(Migration migration) throws IOException {
    var unused = ask(Verb.DELETE, "", migration, Map.of());
  }

  @Override
  public void start(VmId vmid) throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(START_LIMIT);
    String task = String.valueOf(startTask(vmid));
    while (!deadline.hasPassed()) {
      Map<?, ?> status =
          map(call(Verb.GET, "/tasks/" + Upid.pathSegment(task) + "/status", Map.of()));
      if ("stopped".equals(status.get("status"))) {
        String result = String.valueOf(status.get("exitstatus"));
        if (!TaskEnd.isSuccess(result)) {
          throw new Refused(
              CodedText.read(status.get("exitstatus" + CodedText.SUFFIX)) instanceof Message why
                  ? why
                  : Message.verbatim(result));
        }
        return;
      }
      Thread.sleep(POLL);
    }
    throw new IOException("the task " + task + " has not finished");
  }

  /** That node may not have applied the rename of the configuration file yet. */
  private @Nullable Object startTask(VmId vmid) throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(FILE_WAIT);
    while (true) {
      try {
        return call(Verb.POST, "/lxc/" + vmid + "/status/start", Map.of());
      } catch (Refused no) {
        if (deadline.hasPassed()) {
          throw no;
        }
        Thread.sleep(POLL);
      }
    }
  }

  private Map<?, ?> ask(Verb verb, String path, Migration migration, Map<String, String> more)
      throws IOException {
    Map<String, String> parameters = new LinkedHashMap<>(more);
    parameters.put("id", migration.id().value());
    parameters.put("source", migration.source().value());
    return map(call(verb, "/lxc/" + migration.vmid() + INCOMING + path, parameters));
  }

  private static Map<?, ?> map(@Nullable Object answer) {
    return answer instanceof Map<?, ?> map ? map : Map.of();
  }

  private @Nullable Object call(Verb verb, String path, Map<String, String> parameters)
      throws IOException {
    try {
      return others.ask(
          node, new Request(verb, "/nodes/" + node + path, parameters, Caller.LOCAL_ROOT));
    } catch (ApiException failed) {
      switch (failed.status()) {
        case ANSWER_FAILED -> throw new ExplainedIOException(failed.message(), failed);
        case NO_SUCH_METHOD ->
            throw new Refused(
                Message.of(
                    "container.release-unsupported",
                    "the Quorate release on node '{node}' does not support containers: upgrade that node",
                    node),
                failed);
        default -> throw new Refused(failed.message(), failed);
      }
    }
  }
}
