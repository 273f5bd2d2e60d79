package org.quorate.api.host.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.Page;
import org.quorate.api.Verb;
import org.quorate.host.command.HostCommands;
import org.quorate.host.network.NetworkEditor;
import org.quorate.host.network.NetworkFiles;
import org.quorate.host.network.NetworkReload;
import org.quorate.host.network.NetworkStatus;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Upid;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.tasks.Tasks;

/**
 * A network change is applied on trial, and rolled back if it disconnects the node from its
 * cluster.
 */
class NetworkChangesTest {
  private static final String NETWORK = "/nodes/node1/network";
  private static final Set<NodeName> ALL = Set.of(new NodeName("node1"), new NodeName("node2"));

  private static final String BEFORE =
      """
      # by hand
      auto lo eno1
      iface lo inet loopback

      iface eno1 inet manual
      	post-up ethtool -K eno1 \\
      		gro off

      auto vmbr0
      iface vmbr0 inet static
      	address 192.0.2.10
      	netmask 255.255.255.0
      	gateway 192.0.2.1
      	bridge_ports eno1
      	up echo kept
      # the guests' way out

      source /etc/network/interfaces.d/*
      """;

  private static final String KEEPING_TAPS =
      BEFORE.replace(
          "bridge_ports eno1\n",
          "bridge_ports eno1\n\tbridge-ports-condone-regex ^tap[0-9]+i[0-9]+$\n");

  @TempDir private Path root;
  private final List<String> ran = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private Set<NodeName> members = ALL;
  private Path file;
  private MethodTable table;

  @BeforeEach
  void start() throws IOException {
    file = root.resolve("etc/network/interfaces");
    Files.createDirectories(root.resolve("etc/network"));
    Files.writeString(file, BEFORE);
    HostCommands host =
        argv -> {
          ran.add(argv.getFirst());
          // The node is unreachable at the new address.
          members = Files.readString(file).contains("198.51.100") ? Set.of() : ALL;
          return "";
        };
    NetworkFiles files = new NetworkFiles(root);
    NetworkReload reload =
        new NetworkReload(
            root, files, host, () -> members, Duration.ZERO, lines -> {}, Journal.in(root));
    table =
        new MethodTable(
            List.of(
                new NetworkMethods(new NetworkStatus(root, files), files),
                new NetworkChangeMethods(new NetworkEditor(files), reload)));
  }

  private @Nullable Object call(Verb verb, String path, String... pairs) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      parameters.put(pairs[i], pairs[i + 1]);
    }
    Tasks tasks =
        (type, id, user, body) -> {
          try {
            body.run(
                new Progress() {
                  @Override
                  public void line(String text) {
                    log.add(text);
                  }

                  @Override
                  public void warn(String text) {
                    log.add("WARN: " + text);
                  }
                });
            log.add("TASK OK");
          } catch (Exception failed) {
            log.add("TASK ERROR: " + failed.getMessage());
          }
          return new Upid(new NodeName("node1"), 1, 1, 1, type, id, "root@pam");
        };
    return table.answer(verb, NETWORK + path, parameters, tasks);
  }

  @Test
  void changesWaitAndLeaveAllElseAsItIs() throws IOException {
    call(Verb.PUT, "/vmbr0", "type", "bridge", "cidr", "192.0.2.11/25", "mtu", "9000");
    call(Verb.POST, "", "iface", "vmbr1", "type", "bridge", "autostart", "1", "comments", "lab");
    assertThat(file).hasContent(BEFORE);
    String wanted = Files.readString(file.resolveSibling("interfaces.new"));
    assertThat(wanted)
        .isEqualTo(
            BEFORE
                    .replace("\taddress 192.0.2.10\n", "\taddress 192.0.2.11/25\n")
                    .replace("\tnetmask 255.255.255.0\n", "")
                    .replace("\tup echo kept\n", "\tup echo kept\n\tmtu 9000\n")
                + "\nauto vmbr1\niface vmbr1 inet manual\n\tbridge-ports none\n"
                + "\tbridge-stp off\n\tbridge-fd 0\n#lab\n");
    assertThat(call(Verb.GET, ""))
        .isInstanceOfSatisfying(
            Page.class,
            page -> {
              assertThat(page.rows().toString()).contains("vmbr1", "192.0.2.11/25");
              assertThat(page.beside().toString()).contains("-\taddress 192.0.2.10\n");
            });

    call(Verb.DELETE, "/vmbr1");
    call(Verb.PUT, "/vmbr0", "type", "bridge", "cidr", "192.0.2.10/24", "delete", "mtu");
    assertThat(Files.readString(file.resolveSibling("interfaces.new")))
        .isEqualTo(
            BEFORE
                .replace("\taddress 192.0.2.10\n", "\taddress 192.0.2.10/24\n")
                .replace("\tnetmask 255.255.255.0\n", ""));
    call(Verb.DELETE, "");
    assertThat(call(Verb.GET, "")).isInstanceOf(List.class);
  }

  @Test
  void whatCannotWorkIsRefused() {
    refused("gateway", "type", "eth", "iface", "eno2", "gateway", "192.0.2.2");
    refused("bridge_ports", "type", "bridge", "iface", "vmbr1", "bridge_ports", "eno1");
    refused("slaves", "type", "bond", "iface", "bond0");
    refused("cidr", "type", "eth", "iface", "eno2", "cidr", "192.0.2.300/24");
    refused("iface", "type", "eth", "iface", "eno1");
    refused("iface", "type", "eth", "iface", "eno1\niface x inet");
    assertThat(file.resolveSibling("interfaces.new")).doesNotExist();
    call(Verb.POST, "", "type", "eth", "iface", "eno2");
    assertThatThrownBy(() -> call(Verb.PUT, "")).hasMessageContaining("install ifupdown2");
  }

  private void refused(String parameter, String... pairs) {
    assertThatThrownBy(() -> call(Verb.POST, "", pairs))
        .satisfies(e -> assertThat(((ApiException) e).errors()).containsKey(parameter));
  }

  @Test
  void aNodeThatLosesItsClusterGoesBack() throws IOException {
    Files.createDirectories(root.resolve("usr/sbin"));
    Files.createFile(root.resolve("usr/sbin/ifreload"));
    call(Verb.PUT, "/vmbr0", "type", "bridge", "cidr", "198.51.100.1/24");
    call(Verb.PUT, "");
    assertThat(ran).containsExactly("ifquery", "ifreload", "ifreload");
    assertThat(log)
        .last()
        .asString()
        .startsWith(
            "TASK ERROR: after the network change, this node lost contact with [node1, node2]");
    assertThat(file).hasContent(KEEPING_TAPS);
    assertThat(file.resolveSibling("interfaces.new")).content().contains("198.51.100.1/24");

    call(Verb.PUT, "/vmbr0", "type", "bridge", "cidr", "192.0.2.12/24");
    call(Verb.PUT, "");
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(file).content().contains("192.0.2.12/24", "up echo kept");
    assertThat(root.resolve("etc/network")).isDirectoryNotContaining("glob:**interfaces.*");
  }

  @Test
  void aTaskThatIsStoppedTwiceStillPutsTheNetworkBack() throws IOException {
    Files.createDirectories(root.resolve("usr/sbin"));
    Files.createFile(root.resolve("usr/sbin/ifreload"));
    call(Verb.PUT, "/vmbr0", "type", "bridge", "cidr", "198.51.100.1/24");
    Thread task = Thread.currentThread();
    List<String> loaded = new ArrayList<>();
    HostCommands host =
        argv -> {
          if (argv.getFirst().equals("ifreload")) {
            task.interrupt();
            Thread.sleep(1);
            loaded.add(Files.readString(file));
          }
          return "";
        };
    NetworkFiles files = new NetworkFiles(root);
    NetworkReload reload =
        new NetworkReload(
            root, files, host, () -> ALL, Duration.ZERO, lines -> {}, Journal.in(root));
    table = new MethodTable(List.of(new NetworkChangeMethods(new NetworkEditor(files), reload)));
    call(Verb.PUT, "");
    var unused = Thread.interrupted();
    assertThat(loaded).containsExactly(KEEPING_TAPS);
  }

  @Test
  void whatADaemonBeganAndDidNotEndIsEnded() throws Exception {
    Files.move(file, file.resolveSibling("interfaces.before"));
    Files.writeString(file, "iface vmbr0 inet static\n\taddress 198.51.100.1/24\n");
    members = Set.of();
    HostCommands host = argv -> "";
    NetworkFiles files = new NetworkFiles(root);
    recover(files, host);
    assertThat(file).hasContent(BEFORE);
  }

  @Test
  void aRollbackThatAReleasedVersionLeftWithoutAnInterfacesFileIsFinished() throws Exception {
    Files.move(file, file.resolveSibling("interfaces.before"));
    Files.writeString(file.resolveSibling("interfaces.new"), "iface vmbr0 inet dhcp\n");
    recover(new NetworkFiles(root), argv -> "");
    assertThat(file).hasContent(BEFORE);
    assertThat(file.resolveSibling("interfaces.new")).hasContent("iface vmbr0 inet dhcp\n");
  }

  @Test
  void aRollbackNeedsNoFreeSpace() throws Exception {
    Files.move(file, file.resolveSibling("interfaces.before"));
    Files.writeString(file, "iface vmbr0 inet dhcp\n");
    // Makes the write of a copy fail, as a full disk does.
    Files.createDirectories(file.resolveSibling("interfaces.new.tmp/in-the-way"));
    members = Set.of();
    List<String> loaded = new ArrayList<>();
    recover(
        new NetworkFiles(root),
        argv -> {
          loaded.add(Files.readString(file));
          return "";
        });
    assertThat(loaded).containsExactly(BEFORE);
    assertThat(file.resolveSibling("interfaces.new")).hasContent("iface vmbr0 inet dhcp\n");
  }

  @Test
  void anInterruptedReloadIsKeptIfTheNodeHasQuorum() throws Exception {
    Files.writeString(file.resolveSibling("interfaces.before"), "iface vmbr0 inet dhcp\n");
    recover(new NetworkFiles(root), argv -> "");
    assertThat(file).hasContent(BEFORE);
    assertThat(file.resolveSibling("interfaces.before")).doesNotExist();
  }

  @Test
  void aRollbackThatHasOnlyRestoredTheFileIsCompleted() throws Exception {
    Journal journal = Journal.in(root);
    Files.writeString(file.resolveSibling("interfaces.before"), "iface vmbr0 inet dhcp\n");
    List<String> steps = new ArrayList<>();
    HostCommands host =
        argv -> {
          steps.add(argv.getFirst());
          if (steps.size() == 1) {
            throw new IOException("killed");
          }
          return "";
        };
    new NetworkReload(
            root,
            new NetworkFiles(root),
            host,
            Set::of,
            Duration.ZERO,
            _ -> steps.add("reconnect"),
            journal)
        .registerRecovery();

    journal.recoverNow(NetworkReload.KIND);

    journal.recoverNow(NetworkReload.KIND);

    assertThat(steps).containsExactly("ifreload", "ifreload", "reconnect");
  }

  private void recover(NetworkFiles files, HostCommands host) throws Exception {
    Journal journal = Journal.in(root);
    new NetworkReload(root, files, host, () -> members, Duration.ZERO, lines -> {}, journal)
        .registerRecovery();
    journal.recoverNow(NetworkReload.KIND);
    assertThat(journal.pending()).isEmpty();
  }
}
