package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.MethodSet;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.cluster.RenameMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.cluster.ClusterModule;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.SharedConfiguration;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.cluster.rename.HostNames;
import org.quorate.cluster.rename.NodeChange;
import org.quorate.cluster.rename.NodeDaemon;
import org.quorate.cluster.rename.NodeReaddress;
import org.quorate.cluster.rename.NodeRename;
import org.quorate.guest.GuestDriver;
import org.quorate.host.command.HostCommands;
import org.quorate.host.system.Systemctl;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.operations.tasks.TaskRow;
import org.quorate.update.agent.RunFile;

/** Builds the change of this node's name and addresses, which involves most capabilities. */
record RenameWiring(NodeContext node, GuestModulesWiring guests) implements NodeDaemon {
  /**
   * The exit code after SIGTERM, for which the unit restarts the daemon without counting a failure.
   */
  private static final int TERMINATED = 143;

  /** Time for the task to end, and for its caller to see that. */
  private static final Duration BEFORE_EXIT = Duration.ofSeconds(2);

  /** Also registers the recoveries. */
  MethodSet methods(ClusterModule cluster, HostCommands commands) {
    HostNames host = new HostNames(Path.of("/"), commands);
    NodeChange change =
        new NodeChange(
            node.name(),
            node.tree(),
            node.lock(),
            new ClusterState(node.clusterFs()),
            new SharedConfiguration(cluster.files(), node.clusterFs()),
            new Systemctl(),
            host,
            node.journal(),
            this);
    NodeRename rename = new NodeRename(change, cluster.files(), cluster.resync()::adoptAs);
    NodeReaddress readdress =
        new NodeReaddress(change, cluster.links().change(), HostNetwork.OF_THIS_HOST);
    rename.registerRecovery();
    readdress.registerRecovery();
    return new RenameMethods(rename, readdress, host, this::renameInCatalogs);
  }

  private List<GuestDriver> drivers() {
    return guests.drivers();
  }

  private void renameInCatalogs(NodeName from, NodeName to) throws IOException {
    for (GuestDriver driver : drivers()) {
      for (VmId vmid : driver.local()) {
        guests.vms.runtime.store.catalogs().renameNode(vmid, from, to);
      }
    }
  }

  @Override
  public List<String> runningGuests() throws IOException {
    List<String> running = new ArrayList<>();
    for (GuestDriver driver : drivers()) {
      driver.runningHere().forEach(vmid -> running.add(driver.type().label(vmid)));
    }
    return running;
  }

  @Override
  public List<String> otherTasks() throws IOException {
    List<String> tasks = new ArrayList<>();
    node.tasks().active().stream()
        .map(TaskRow::upid)
        .filter(task ->
            !CurrentTask.upid().equals(Optional.of(task))
                && !task.type().matches(".*(shell|proxy)"))
        .forEach(task -> tasks.add("task " + task));
    new RunFile(node.tree(), node.lock())
        .read()
        .filter(run -> !run.state().hasEnded())
        .ifPresent(run -> tasks.add("a rolling update"));
    return tasks;
  }

  @Override
  public String listenAddress() {
    return node.settings().address();
  }

  @Override
  public void renewCertificate() throws IOException {
    node.https().renew();
  }

  @Override
  public void announceName(NodeName other, NodeName from, NodeName to) throws IOException {
    post(other, "peer-name", Map.of("peer", from.value(), "name", to.value()));
  }

  @Override
  public void announceAddress(NodeName other, String previous, String address) throws IOException {
    post(
        other,
        "peer-address",
        Map.of("peer", node.name().value(), "previous", previous, "address", address));
  }

  private void post(NodeName other, String method, Map<String, String> parameters)
      throws IOException {
    try {
      var unused =
          node.https()
              .ask(
                  other,
                  new Request(
                      Verb.POST,
                      "/nodes/" + other + "/quorate/" + method,
                      parameters,
                      Caller.LOCAL_ROOT));
    } catch (ApiException | Refused failed) {
      throw new IOException(ErrorText.describe(failed), failed);
    }
  }

  @Override
  @SuppressWarnings("SystemExitOutsideMain")
  public void restart() {
    CompletableFuture.delayedExecutor(BEFORE_EXIT.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> System.exit(TERMINATED));
  }
}
