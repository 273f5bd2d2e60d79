package org.quorate.migration.container;

import java.io.IOException;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.lifecycle.ContainerStart;
import org.quorate.container.lifecycle.ContainerStop;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.check.TargetStartup;
import org.quorate.model.Progress;

/**
 * Migrates containers. A running one is shut down first, and started again on the node that has it
 * in the end. HA's containers are not started: the LRM that holds the lease does that.
 */
public record ContainerMigration(
    MigrationContext node,
    ContainerMigrationConditions conditions,
    ContainerDepartures departures,
    ContainerStop stop,
    ContainerStart start) {
  /**
   * Runs the checks of {@link #migrate} without side effects, and without waiting for the target.
   */
  public void check(ContainerMigrationRequest request) throws IOException {
    ContainerConfig config = node.store().require(request.vmid());
    conditions.nodes().requireTarget(config, request.vmid(), request.target());
    conditions.nodes().requireState(request.vmid(), config, request.ignoreLock());
    request.validate(conditions.processes().isRunning(request.vmid()));
    if (!node.replicas().has(request.vmid())) { // else the takeover decides which volumes it has
      TargetStartup startup = conditions.nodes().startup();
      var route =
          Uninterruptible.get(() ->
              conditions.require(request, config, () -> !startup.isPending(request.target())));
    }
  }

  /** After a failure the container is on this node as before, unless the message says otherwise. */
  public void migrate(ContainerMigrationRequest request, Progress progress)
      throws IOException, InterruptedException {
    new OutgoingContainer(this, request, progress).run();
  }
}
