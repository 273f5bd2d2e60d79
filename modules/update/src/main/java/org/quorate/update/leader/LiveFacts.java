package org.quorate.update.leader;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.quorate.ceph.OsdFlags;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.ha.files.HaFiles;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.update.AgentStatus;
import org.quorate.update.UpdateFacts;
import org.quorate.update.UpdateOptions;
import org.quorate.update.WaitTimers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link UpdateFacts} of the real cluster at one moment. What cannot be read is an obstacle.
 */
final class LiveFacts implements UpdateFacts {
  private static final Logger LOG = LoggerFactory.getLogger(LiveFacts.class);

  private final UpdateContext context;
  private final Readiness readiness;
  private final Destinations destinations;
  private final GuestActions actions;
  private final WaitTimers times;

  /** Read together with {@link #obstacles}, which reports it if that fails. */
  private Map<Integer, Destination> found = Map.of();

  LiveFacts(
      UpdateContext context,
      UpdateOptions options,
      Destinations destinations,
      GuestActions actions,
      WaitTimers times) {
    this.context = context;
    this.readiness = new Readiness(context, options.ignoredChecks());
    this.destinations = destinations;
    this.actions = actions;
    this.times = times;
  }

  @Override
  public Optional<AgentStatus> agent(String node) {
    NodeName name = new NodeName(node);
    return context
        .cluster()
        .view()
        .published(name, AgentStatus.KEY)
        .filter(_ -> context.cluster().reporting().reports().containsKey(name))
        .flatMap(value -> CompressedJson.read(value, AgentStatus.class));
  }

  @Override
  public List<GuestFacts> guests() {
    return context.cluster().resources().guests().stream()
        .map(row -> {
          int vmid = row.vmid().value();
          return new GuestFacts(
              row.type(),
              vmid,
              row.node().value(),
              row.isRunning(),
              Destinations.isBusy(row) || actions.isRunning(vmid),
              !row.haState().isEmpty());
        })
        .toList();
  }

  @Override
  public Map<Integer, Destination> destinations(String node) {
    return found;
  }

  @Override
  public List<Message> obstacles(String node) {
    return orProblem(() -> {
      List<Message> obstacles = readiness.obstacles(new NodeName(node));
      found = obstacles.isEmpty() ? destinations.of(node) : Map.of();
      return obstacles;
    });
  }

  @Override
  public List<Message> defects(String node) {
    return orProblem(() -> readiness.defects(new NodeName(node)));
  }

  private static List<Message> orProblem(Callable<List<Message>> problems) {
    try {
      return problems.call();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return List.of(Message.of("update.wait.restart", "quorate-api to restart"));
    } catch (Exception unknown) {
      return List.of(
          Message.of(
              "update.cluster-unknown",
              "the state of the cluster is unknown: {cause}",
              ErrorText.message(unknown)));
    }
  }

  @Override
  public boolean isPending(int vmid) {
    return actions.isPending(vmid);
  }

  @Override
  public Optional<Message> failure(int vmid) {
    return actions.failure(vmid);
  }

  @Override
  public long ageMs(long storedMs) {
    return times.ageMs(storedMs);
  }

  @Override
  public Maintenance maintenance() {
    try {
      HaFiles files = context.cluster().ha();
      // In this order: a command leaves the queue only after its effect is in the status.
      boolean settled = !files.commandsPending();
      return new Maintenance(
          !files.resources().managed().isEmpty(),
          settled,
          files.managerStatus().maintenanceRequests().stream()
              .map(NodeName::value)
              .collect(Collectors.toSet()));
    } catch (IOException | InvalidInput unreadable) {
      LOG.debug("cannot read the HA status: {}", ErrorText.describe(unreadable));
      return new Maintenance(true, false, Set.of());
    }
  }

  @Override
  public boolean hasCeph() {
    return context.ceph().isSetUp();
  }

  @Override
  public Optional<Boolean> noout() {
    try {
      return Optional.of(new OsdFlags(context.ceph()).set().contains("noout"));
    } catch (IOException silent) {
      return Optional.empty();
    }
  }
}
