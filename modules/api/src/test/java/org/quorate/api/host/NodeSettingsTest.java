package org.quorate.api.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.MethodTable;
import org.quorate.api.Verb;
import org.quorate.api.host.network.NetworkMethods;
import org.quorate.host.command.HostCommands;
import org.quorate.host.network.NetworkFiles;
import org.quorate.host.network.NetworkStatus;
import org.quorate.host.status.HostStatus;
import org.quorate.host.system.ServiceUnits;
import org.quorate.host.system.SystemLog;
import org.quorate.host.system.SystemSettings;
import org.quorate.model.NodeName;
import org.quorate.model.Upid;
import org.quorate.operations.tasks.Tasks;

/** Tests a node's files and services on a fake host: a directory and a list of the commands run. */
class NodeSettingsTest {
  private static final String NODE = "/nodes/node1/";

  @TempDir private Path root;
  private final List<String> ran = new ArrayList<>();
  private String said = "";
  private MethodTable table;

  @BeforeEach
  void start() throws IOException {
    Files.createDirectories(root.resolve("etc/network"));
    Files.createDirectories(root.resolve("usr/share/zoneinfo/Europe"));
    Files.createFile(root.resolve("usr/share/zoneinfo/Europe/Vienna"));
    HostCommands host =
        argv -> {
          ran.add(String.join(" ", argv));
          return said;
        };
    table =
        new MethodTable(
            List.of(
                new HostMethods(new HostStatus(root.resolve("proc"), root), InstantSource.system()),
                new ServiceMethods(new ServiceUnits(root, host)),
                new LogMethods(new SystemLog(host)),
                new NetworkMethods(
                    new NetworkStatus(root, new NetworkFiles(root)), new NetworkFiles(root)),
                new SystemMethods(new SystemSettings(root, host))));
  }

  private @Nullable Object call(Verb verb, String path, String... pairs) {
    Map<String, String> parameters = new java.util.LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      parameters.put(pairs[i], pairs[i + 1]);
    }
    Tasks tasks =
        (type, id, user, body) -> new Upid(new NodeName("node1"), 1, 1, 1, type, id, "root@pam");
    return table.answer(verb, NODE + path, parameters, tasks);
  }

  @Test
  void nameServersChangeAndWhatElseStandsThereStays() throws IOException {
    Path file = root.resolve("etc/resolv.conf");
    Files.writeString(
        file, "# by hand\ndomain old.example\nnameserver 192.0.2.1\noptions rotate\n");
    assertThat(call(Verb.GET, "dns"))
        .isEqualTo(Map.of("search", "old.example", "dns1", "192.0.2.1"));
    call(Verb.PUT, "dns", "search", "example.org", "dns1", "192.0.2.2", "dns2", "2001:db8::1");
    assertThat(file)
        .content()
        .isEqualTo(
            "search example.org\nnameserver 192.0.2.2\nnameserver 2001:db8::1\n"
                + "# by hand\noptions rotate\n");
    assertThatThrownBy(() -> call(Verb.PUT, "dns", "search", "a\nnameserver 192.0.2.9"))
        .isInstanceOf(ApiException.class);
  }

  @Test
  void aFailingSystemctlIsAnErrorOnlyWhereSystemdRuns() throws IOException {
    assertThat(call(Verb.GET, "services")).isEqualTo(List.of());
    Files.createDirectories(root.resolve("run/systemd/system"));
    assertThatThrownBy(() -> call(Verb.GET, "services")).hasMessageContaining("systemctl");
  }

  @Test
  void hostsAreReplacedByWhoHasSeenThem() throws IOException {
    Path file = Files.writeString(root.resolve("etc/hosts"), "127.0.0.1 localhost\n");
    Map<?, ?> seen = (Map<?, ?>) call(Verb.GET, "hosts");
    assertThat(seen.get("data")).isEqualTo("127.0.0.1 localhost\n");
    String digest = String.valueOf(seen.get("digest"));
    call(Verb.POST, "hosts", "data", "127.0.0.1 localhost\r\n192.0.2.1 a", "digest", digest);
    assertThat(file).content().isEqualTo("127.0.0.1 localhost\n192.0.2.1 a\n");
    assertThatThrownBy(() -> call(Verb.POST, "hosts", "data", "x", "digest", digest))
        .hasMessageContaining("changed by other user");
    for (String wrong : List.of("192.0.2 a", "a 192.0.2.1", "::g a")) {
      assertThatThrownBy(() -> call(Verb.POST, "hosts", "data", wrong))
          .hasMessageContaining("verification failed");
    }
    Files.writeString(file, "odd line\n");
    call(Verb.POST, "hosts", "data", "odd line\n\n # note\nfe80::1%lo\ta # b");
    assertThat(file).content().endsWith("a # b\n");
  }

  @Test
  void interfacesAreThoseOfTheFileAndOfTheKernel() throws IOException {
    Files.writeString(
        root.resolve("etc/network/interfaces"),
        """
        auto lo
        iface lo inet loopback

        iface eno1 inet manual

        auto vmbr0
        iface vmbr0 inet static
          address 192.0.2.10
          netmask 255.255.255.0
          gateway 192.0.2.1
          bridge-ports eno1
          bridge-vlan-aware yes
        #the guests' way out
        iface vmbr0 inet6 static
          address 2001:db8::10/64
        source /etc/network/interfaces.d/*
        """);
    Files.createDirectories(root.resolve("sys/class/net/vmbr0/bridge"));
    Files.writeString(root.resolve("sys/class/net/vmbr0/operstate"), "up\n");
    Path card = root.resolve("sys/class/net/tap100i0/statistics");
    Files.createDirectories(card);
    Files.writeString(card.resolve("tx_bytes"), "5\n");
    Files.writeString(card.resolve("rx_bytes"), "7\n");
    assertThat(call(Verb.GET, "network/vmbr0"))
        .asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.MAP)
        .containsEntry("type", "bridge")
        .containsEntry("cidr", "192.0.2.10/24")
        .containsEntry("cidr6", "2001:db8::10/64")
        .containsEntry("comments", "the guests' way out\n")
        .containsEntry("bridge_ports", "eno1")
        .containsEntry("bridge_vlan_aware", 1)
        .containsEntry("autostart", 1)
        .containsEntry("active", 1);
    assertThat(call(Verb.GET, "network", "type", "eth")).asString().contains("iface=eno1");
    assertThat(call(Verb.GET, "network")).asString().doesNotContain("tap100i0", "iface=lo");
    assertThat(call(Verb.GET, "netstat"))
        .isEqualTo(List.of(Map.of("vmid", "100", "dev", "net0", "in", "5", "out", "7")));
    assertThatThrownBy(() -> call(Verb.GET, "network/nosuch")).hasMessageContaining("not exist");
  }

  @Test
  void filesAreReadHoweverTheyWereSaved() throws IOException {
    Path hosts = root.resolve("etc/hosts");
    Files.write(hosts, "# Büro\r\n192.0.2.1 a\r\n".getBytes(StandardCharsets.ISO_8859_1));
    assertThat(call(Verb.GET, "hosts")).asString().contains("data=# Büro\n192.0.2.1 a\n");
    Files.write(
        root.resolve("etc/network/interfaces"),
        "# Büro\n# C:\\\niface vmbr0 inet manual\n  bridge-ports none\n"
            .getBytes(StandardCharsets.ISO_8859_1));
    assertThat(call(Verb.GET, "network/vmbr0")).asString().contains("type=bridge");
  }

  @Test
  void servicesAreNamedAsClientsNameThemAndNoneElseIsTouched() {
    said =
        "Description=Cluster file system\nLoadState=loaded\nActiveState=active\n"
            + "SubState=running\nUnitFileState=enabled\n";
    assertThat(call(Verb.GET, "services/pve-cluster/state"))
        .asInstanceOf(org.assertj.core.api.InstanceOfAssertFactories.MAP)
        .containsEntry("service", "pve-cluster")
        .containsEntry("name", "quorate-clusterfs")
        .containsEntry("state", "running")
        .containsEntry("unit-state", "enabled");
    assertThat(call(Verb.POST, "services/corosync/restart")).asString().contains("srvrestart");
    assertThatThrownBy(() -> call(Verb.POST, "services/getty@tty1/stop"))
        .satisfies(e -> assertThat(((ApiException) e).errors()).containsKey("service"));
    assertThatThrownBy(() -> call(Verb.POST, "services/pvedaemon/stop"))
        .hasMessageContaining("systemctl stop");
  }

  @Test
  void logsAreCutByTimeUnitAndNumber() {
    said = "one\ntwo\nthree\n";
    Object page = call(Verb.GET, "syslog", "start", "1", "limit", "1", "since", "2026-01-31 12:00");
    assertThat(page).asString().contains("n=2", "t=two").doesNotContain("three");
    assertThat(ran.getLast()).contains("--since=2026-01-31 12:00");
    assertThat(call(Verb.GET, "journal", "lastentries", "3"))
        .isEqualTo(List.of("one", "two", "three"));
    assertThat(ran.getLast()).contains("--lines=3");
  }

  @Test
  void aNodeRebootsByItsOwnInitAndKeepsToKnownTimeZones() {
    call(Verb.POST, "status", "command", "shutdown");
    call(Verb.PUT, "time", "timezone", "Europe/Vienna");
    assertThat(ran)
        .containsExactly("systemctl --no-block poweroff", "timedatectl set-timezone Europe/Vienna");
    assertThatThrownBy(() -> call(Verb.PUT, "time", "timezone", "Europe/Nowhere"))
        .isInstanceOf(ApiException.class);
    assertThat(ran).hasSize(2);
  }
}
