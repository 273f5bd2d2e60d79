package org.quorate.ceph;

import java.io.IOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.linux.pressure.BusyHost;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.CephConfig;
import org.quorate.storage.block.ProgramRunner;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * This node's Ceph installation.
 *
 * @param etcPve normally {@code /etc/pve}; keys are in {@code priv}
 * @param root the root of {@code /var/lib/ceph} and {@code /etc/ceph}, normally {@code /}
 * @param programs runs the host's programs
 */
public record CephNode(
    NodeName node, Path etcPve, Path root, SharedConfig shared, ProgramRunner programs) {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(20);

  /** The admin keyring. */
  Path adminKey() {
    return etcPve.resolve("priv/ceph.client.admin.keyring");
  }

  /** The keyring that all monitors share. */
  Path monitorKey() {
    return etcPve.resolve("priv/ceph.mon.keyring");
  }

  Path configFile() {
    return etcPve.resolve("ceph.conf");
  }

  /**
   * The shared ceph.conf.
   *
   * @throws InvalidInput before {@code pveceph init}
   */
  CephConfig config() throws IOException {
    return shared
        .read()
        .filter(config -> config.global("fsid").isPresent())
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ceph.not-initialized",
                    "Ceph is not initialized on this cluster: run 'pveceph init --network 10.0.3.0/24' with your Ceph network")));
  }

  /** Throws if Ceph is not installed on this node. */
  void requireInstalled() {
    if (CephPackages.missing(root)) {
      throw new InvalidInput(
          Message.of(
              "ceph.not-installed",
              "Ceph is not installed on node '{node}': run 'pveceph install' there",
              node));
    }
  }

  /** Runs a ceph(8) command as the admin user. */
  public String ceph(String... command) throws IOException {
    if (!Files.exists(adminKey())) {
      config();
      throw new InvalidInput(
          Message.of(
              "ceph.no-monitor",
              "Ceph has no monitor yet: create one on this node with 'pveceph mon create'"));
    }
    List<String> argv = new java.util.ArrayList<>(List.of("ceph", "--conf"));
    argv.add(configFile().toString());
    argv.addAll(List.of("--name", "client.admin", "--keyring", adminKey().toString()));
    argv.addAll(
        List.of("--connect-timeout", Long.toString(BusyHost.limit(CONNECT_LIMIT).toSeconds())));
    argv.addAll(List.of(command));
    return programs.run(argv);
  }

  /** Runs a ceph(8) command and parses its JSON output. */
  public JsonNode json(String... command) throws IOException {
    List<String> words = new java.util.ArrayList<>(List.of(command));
    words.addAll(List.of("--format", "json"));
    String answer = ceph(words.toArray(String[]::new));
    try {
      return JsonMapper.shared().readTree(answer);
    } catch (JacksonException malformed) {
      throw new IOException(
          "'ceph " + String.join(" ", command) + "' returned invalid JSON", malformed);
    }
  }

  /** This node's address in the first matching network. */
  static Optional<String> address(String networks) throws IOException {
    for (String text : networks.split("[,\\s]+", -1)) {
      var subnet = CephNetworks.parse(text);
      for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
        for (InterfaceAddress own : device.getInterfaceAddresses()) {
          if (subnet.contains(own.getAddress())) {
            return Optional.of(own.getAddress().getHostAddress().replaceFirst("%.*", ""));
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Whether the cluster runs a Ceph of its own. */
  public boolean isSetUp() {
    return Files.exists(adminKey());
  }

  /** Whether ceph(8) is installed. */
  public boolean hasClient() {
    return Files.isExecutable(root.resolve("usr/bin/ceph"));
  }

  /** Those of the other nodes that ceph.conf lists as monitors. */
  public List<NodeName> otherMonitorNodes(Collection<NodeName> nodes) throws IOException {
    Set<String> sections = shared.read().map(CephConfig::sections).orElse(Set.of());
    return nodes.stream()
        .filter(other -> !other.equals(node) && sections.contains("mon." + other))
        .toList();
  }
}
