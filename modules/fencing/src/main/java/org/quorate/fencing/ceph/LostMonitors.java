package org.quorate.fencing.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.fencing.ceph.MonitorQuorum.Monitor;
import org.quorate.fencing.storage.StoragePrograms;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the outage after a monitor's host has fallen silent. Both actions are harmless to a
 * monitor that lives, so they need no proof: Ceph's election decides whether it is gone.
 *
 * <pre>
 * a silent monitor is         then
 * --------------------------- ---------------------------------------------------------------
 * in the quorum               call an election, once; Ceph would call it after 10 s
 * (the monitors are electing) wait
 * outside the quorum          close this host's connections to it; clients would wait for 30 s
 * </pre>
 *
 * The connections are closed only after the election, because clients that find no quorum back off.
 */
final class LostMonitors {
  private static final Logger LOG = LoggerFactory.getLogger(LostMonitors.class);

  private final Monitors monitors;
  private final HostProbe probe;
  private final StoragePrograms programs;

  /** The monitors that still answered at the last look; read again after {@link #forget}. */
  private final List<Monitor> answering = new ArrayList<>();

  /** Silent monitors that the others have not excluded yet. */
  private final List<Monitor> silent = new ArrayList<>();

  /** The silent monitors for which an election was held; cleared by {@link #forget}. */
  private final Set<Monitor> voted = new HashSet<>();

  /** Whether the list of monitors was read; cleared by {@link #forget}. */
  private boolean listed;

  LostMonitors(Monitors monitors, HostProbe probe, StoragePrograms programs) {
    this.monitors = monitors;
    this.probe = probe;
    this.programs = programs;
  }

  /** Starts over, after another node has left. */
  void forget() {
    answering.clear();
    silent.clear();
    voted.clear();
    listed = false;
  }

  /**
   * Takes the next step.
   *
   * @return whether an election is awaited
   */
  boolean look() throws IOException {
    if (!listed) {
      answering.addAll(monitors.quorum().monitors());
      listed = true;
    }
    silent.addAll(silentOf(answering));
    answering.removeAll(silent);
    if (silent.isEmpty()) {
      return false;
    }
    MonitorQuorum quorum = monitors.quorum();
    if (quorum.members().isEmpty()) {
      voted.addAll(silent);
      return true;
    }
    List<Monitor> excluded = silent.stream().filter(one -> !quorum.includes(one)).toList();
    silent.removeAll(excluded);
    for (Monitor monitor : excluded) {
      disconnect(monitor);
    }
    if (voted.containsAll(silent)) { // they have voted, so only this host cannot reach them
      silent.clear();
      return false;
    }
    if (monitors.callElection()) {
      LOG.info("Ceph monitor {} does not answer: called an election", names(silent));
      voted.addAll(silent);
    }
    return true;
  }

  private List<Monitor> silentOf(List<Monitor> all) {
    Set<String> hosts =
        probe.answering(all.stream().flatMap(one -> one.endpoints().stream().limit(1)).toList());
    return all.stream()
        .filter(one -> !one.endpoints().isEmpty())
        .filter(one -> !hosts.contains(one.endpoints().getFirst().host()))
        .toList();
  }

  private static String names(List<Monitor> all) {
    return all.stream().map(one -> "'" + one.name() + "'").collect(Collectors.joining(", "));
  }

  /** OSDs, QEMU and the kernel's clients all turn to another monitor when a connection fails. */
  private void disconnect(Monitor monitor) throws IOException {
    List<String> argv = new ArrayList<>(List.of("ss", "--kill", "--tcp", "--numeric"));
    for (Endpoint endpoint : monitor.endpoints()) {
      argv.addAll(List.of("dst", endpoint.toString(), "or"));
    }
    argv.removeLast();
    var unused = programs.run(argv);
    LOG.info("Ceph monitor '{}' has left the quorum: closed the connections to it", monitor.name());
  }
}
