package org.quorate.fencing.ceph;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.fencing.storage.CephCommands;

/** Ceph 16 on three nodes, as node1 sees it. node2 has two OSDs and a manager. */
final class FakeCeph implements Monitors, HostProbe {
  /** All that was done to Ceph or its clients, in order. */
  final List<String> done = new ArrayList<>();

  /** The queries that ceph(8) was started for. */
  final List<String> asked = new ArrayList<>();

  final Set<String> silentHosts = new TreeSet<>();

  /** The ranks in the monitors' quorum. */
  String ranks = "0,1,2";

  String metadataServers = "";
  boolean localMonitor = true;
  boolean responds = true;
  boolean leads;

  /** Further members of the OSD map, each with a comma after it. */
  String flags = "";

  String stateOfOsd1 = "up";

  Consumer<String> afterCommand = command -> {};

  final CephCommands commands;

  FakeCeph(Path etcPve) throws IOException {
    Files.createFile(etcPve.resolve("ceph.conf"));
    Files.createFile(
        Files.createDirectory(etcPve.resolve("priv")).resolve("ceph.client.admin.keyring"));
    commands = new CephCommands(etcPve.toString(), this::run);
  }

  private static String listens(String host, int port) {
    return """
    "public_addrs":{"addrvec":[{"type":"v2","addr":"%s:%d","nonce":0},
                               {"type":"v1","addr":"%s:6789","nonce":0}]}\
    """
        .formatted(host, port, host);
  }

  @Override
  public MonitorQuorum quorum() throws IOException {
    String monitors =
        Stream.of(1, 2, 3)
            .map(n ->
                "{\"rank\":%d,\"name\":\"mon%d\",%s}"
                    .formatted(n - 1, n, listens("10.0.0." + n, 3300)))
            .collect(Collectors.joining(","));
    return MonitorQuorum.of(
        CephCommands.parse(
            "test", "{\"quorum\":[%s],\"monmap\":{\"mons\":[%s]}}".formatted(ranks, monitors)));
  }

  @Override
  public Optional<MonitorQuorum> ifLeader() throws IOException {
    return leads ? Optional.of(quorum()) : Optional.empty();
  }

  @Override
  public boolean callElection() {
    if (localMonitor) {
      done.add("election");
      ranks = "";
    }
    return localMonitor;
  }

  @Override
  public Set<String> answering(Collection<Endpoint> endpoints) {
    return endpoints.stream()
        .map(Endpoint::host)
        .filter(host -> !silentHosts.contains(host))
        .collect(Collectors.toSet());
  }

  private synchronized String run(List<String> argv) throws IOException {
    if (argv.getFirst().equals("ss")) {
      done.add(String.join(" ", argv));
      return "";
    }
    if (!responds) {
      throw new IOException("'ceph' timed out");
    }
    String line = String.join(" ", argv.subList(7, argv.size()));
    if (!line.endsWith("--format json")) {
      done.add(line);
      afterCommand.accept(line);
      return "";
    }
    asked.add(line);
    return line.startsWith("node ls")
        ? """
        {"mon":{"node1":["mon1"],"node2.example.org":["mon2"],"node3":["mon3"]},
         "osd":{"node1":[0],"node2.example.org":[1,4],"node20":[2]},
         "mgr":{"node2.example.org":["node2"]}%s}\
        """
            .formatted(metadataServers)
        : """
        {%s"osds":[{"osd":0,"up":1,%s},{"osd":1,"up":1,"state":["exists","%s"],%s},
         {"osd":2,"up":1,%s},{"osd":4,"up":0,%s}]}\
        """
            .formatted(
                flags,
                listens("10.0.0.1", 6800),
                stateOfOsd1,
                listens("10.0.0.2", 6800),
                listens("10.0.0.20", 6800),
                listens("10.0.0.99", 6800));
  }
}
