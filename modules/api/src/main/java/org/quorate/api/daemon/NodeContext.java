package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.cluster.config.FileLocks;
import org.quorate.cluster.status.ClusterMembers;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.ClusterFsView;
import org.quorate.health.node.NodeReport;
import org.quorate.model.NodeName;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.operations.tasks.TaskList;
import org.quorate.tree.FileLock;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;

/**
 * The infrastructure that all capabilities are built on. Only the wiring classes of this package
 * see it; they pass on the parts that a class needs.
 *
 * @param cluster membership and published status, kept current by the watch stream
 * @param tree /etc/pve
 * @param lock serializes the editing of a file of /etc/pve across the cluster
 * @param https this node's endpoint, which also forwards requests to the other nodes
 */
record NodeContext(
    ApiSettings settings,
    InstantSource clock,
    ClusterFsClient clusterFs,
    ClusterFsView cluster,
    Tree tree,
    FileLock lock,
    HttpsEndpoint https,
    TaskList tasks,
    Scheduler scheduler,
    Journal journal) {

  /**
   * Opens the task list and the journal. No job is scheduled yet.
   *
   * @param tasksChanged called when a task starts or ends
   */
  static NodeContext open(ApiSettings settings, Runnable tasksChanged) throws IOException {
    InstantSource clock = InstantSource.system();
    ClusterFsClient clusterFs =
        new ClusterFsClient(settings.clusterFsSocket(), ClusterFsClient.LIMIT);
    ClusterFsView cluster = new ClusterFsView(clusterFs);
    TaskList tasks =
        TaskList.open(
            settings.node(),
            settings.taskLogs(),
            clock,
            tasksChanged,
            (user, body) -> () -> clusterFs.onBehalf(user, body));
    Tree tree = new Tree(settings.etcPve(), Tree.LIMIT);
    FileLocks locks = new FileLocks(tree, settings.run().resolve("quorate"), clusterFs, cluster);
    return new NodeContext(
        settings,
        clock,
        clusterFs,
        cluster,
        tree,
        locks::hold,
        new HttpsEndpoint(settings, cluster, tree, clusterClock(clock, cluster)),
        tasks,
        new Scheduler(clock, tasks::isStartingSeveralGuests),
        Journal.ofNode(settings.state(), settings.run(), tasks::report));
  }

  ClusterClock clusterClock() {
    return clusterClock(clock, cluster);
  }

  private static ClusterClock clusterClock(InstantSource clock, ClusterFsView cluster) {
    return ClusterClock.of(clock, cluster, node -> NodeReport.publishedTime(cluster, node));
  }

  NodeName name() {
    return settings.node();
  }

  /** Normally /run/quorate. */
  Path runDirectory() {
    return settings.run().resolve("quorate");
  }

  ClusterMembers members() {
    return new ClusterMembers(cluster, name());
  }

  ClusterLog clusterLog() {
    return new ClusterLog(clusterFs);
  }

  SectionFile sectionFile(String name) {
    return new SectionFile(tree, lock, name);
  }
}
