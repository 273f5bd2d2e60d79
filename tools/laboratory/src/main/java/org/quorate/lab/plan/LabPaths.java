package org.quorate.lab.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The paths of a lab's files. Everything is under the state directory; nothing is written
 * elsewhere.
 *
 * @param home the repository's root, which holds the built product
 * @param state the state directory, normally {@code .lab} in it
 */
public record LabPaths(Path home, Path state) {
  /** The system property with the repository's root. */
  public static final String HOME_PROPERTY = "quorate.home";

  /** The system property with the state directory. */
  public static final String STATE_PROPERTY = "quorate.lab.state";

  /** Makes both absolute. */
  public LabPaths {
    home = home.toAbsolutePath().normalize();
    state = state.toAbsolutePath().normalize();
  }

  /** Reads the launcher's system properties; the default is the working directory. */
  public static LabPaths fromProperties() {
    Path home = Path.of(System.getProperty(HOME_PROPERTY, "."));
    String state = System.getProperty(STATE_PROPERTY, home.resolve(".lab").toString());
    return new LabPaths(home, Path.of(state));
  }

  /** The installed product: {@code bin} and {@code lib}. */
  public Path product() {
    return home.resolve("dist/target/quorate");
  }

  /** The cache of downloads and build results, which survives {@code --fresh}. */
  public Path cache() {
    return state.resolve("cache");
  }

  /** Scripts that nodes see as /opt/lab. */
  public Path nodePrograms() {
    return state.resolve("programs");
  }

  /** What the first cluster's nodes see as /mnt/shared. */
  public Path shared() {
    return shared(Site.FIRST);
  }

  /** What the nodes of that site see as /mnt/shared. */
  public Path shared(Site site) {
    return state.resolve(site.storage());
  }

  /** The plan of the second cluster, if the lab has one. */
  public Path secondPlanFile() {
    return state.resolve("second-cluster.json");
  }

  /** The lab's plan as JSON; its presence means that the nodes' disks exist. */
  public Path planFile() {
    return state.resolve("lab.json");
  }

  /** The password of root in every node. */
  public Path passwordFile() {
    return state.resolve("password");
  }

  /** The password of the BMCs' user admin. */
  public Path bmcPasswordFile() {
    return state.resolve("bmc-password");
  }

  /** Present if the nodes can run containers from their next boot on. */
  public Path containersMarker() {
    return state.resolve("containers");
  }

  /** Lets the nodes run containers from their next boot on. */
  public void enableContainers() throws IOException {
    Files.createDirectories(state);
    Files.writeString(containersMarker(), "");
  }

  /** The cut links, one per line. */
  public Path cutsFile() {
    return state.resolve("cuts");
  }

  /** The supervisor's process id and start time. */
  public Path supervisorPid() {
    return state.resolve("supervisor.pid");
  }

  /** The supervisor's Unix socket. */
  public Path supervisorSocket() {
    return state.resolve("supervisor.sock");
  }

  /** The supervisor's log. */
  public Path supervisorLog() {
    return state.resolve("supervisor.log");
  }

  /** Present when this lab created /run/netns. */
  public Path madeNamespaceDirectory() {
    return state.resolve("made-run-netns");
  }

  /** The directory of all nodes. */
  public Path nodes() {
    return state.resolve("nodes");
  }

  /** The directory of one node. */
  public Path node(LabNode node) {
    return nodes().resolve(node.name());
  }

  /** What survives a power cycle of {@code node}: etc, var, root. */
  public Path disk(LabNode node) {
    return node(node).resolve("disk");
  }

  /** The host's process id and start time of the node's first process. */
  public Path pid1(LabNode node) {
    return node(node).resolve("pid1");
  }

  /** The cgroups of a node that can run containers, one per line. */
  public Path cgroups(LabNode node) {
    return node(node).resolve("cgroups");
  }

  /** What the node sees as /dev/watchdog. */
  public Path watchdog(LabNode node) {
    return node(node).resolve("watchdog");
  }

  /** The BMC's configuration and state. */
  public Path bmc(LabNode node) {
    return node(node).resolve("bmc");
  }

  /** The output of the node's init process. */
  public Path console(LabNode node) {
    return node(node).resolve("console.log");
  }

  /** The daemons' logs. */
  public Path logs(LabNode node) {
    return disk(node).resolve("var/log/quorate");
  }
}
