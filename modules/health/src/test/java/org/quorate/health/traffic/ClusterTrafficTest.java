package org.quorate.health.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.firewall.rules.Direction.IN;
import static org.quorate.firewall.rules.Direction.OUT;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.cluster.join.JoinTokens;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.firewall.config.Protocols;
import org.quorate.firewall.required.ClusterNeeds;
import org.quorate.firewall.required.ProbeRules;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.FilterRule;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.LogLevel;
import org.quorate.firewall.rules.Policy;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.ha.fencing.query.NodeAddresses;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.net.Cidr;
import org.quorate.tree.Tree;

/** What the configuration opens, and what it leaves to the rules. Nothing is sent. */
class ClusterTrafficTest {
  private static final NodeName SELF = new NodeName("node1");
  private static final String COROSYNC =
      """
      totem {
        version: 2
        cluster_name: test
        interface {
          linknumber: 1
          mcastport: 6000
          knet_transport: sctp
        }
      }
      nodelist {
        node {
          name: node1
          nodeid: 1
          ring0_addr: 10.0.0.1
          ring1_addr: fd00::1
        }
        node {
          name: node2
          nodeid: 2
          ring0_addr: 10.0.0.2
          ring1_addr: fd00::2
        }
      }
      quorum {
        device {
          model: net
          net {
            host: 10.8.0.1
          }
          heuristics {
            exec_router: /bin/ping -q -c 1 10.8.0.2
          }
        }
      }
      """;

  @TempDir Path root;
  private Tree tree;
  private ClusterTraffic traffic;
  private Executor background = Runnable::run;
  private final AtomicLong seconds = new AtomicLong();
  private volatile Function<String, List<String>> dns = _ -> List.of();
  private Optional<String> published = Optional.of("5413 10.2.0.2");
  private List<ClusterNode> nodes =
      List.of(new ClusterNode(new NodeName("node2"), 2, true, true, "10.1.0.2"));

  private final class Surroundings implements ClusterView, HostNetwork {
    @Override
    public ClusterInfo info() {
      return new ClusterInfo(SELF, 1, true, true, true, false, "test", 1, 1, nodes);
    }

    @Override
    public Optional<byte[]> published(NodeName node, String key) {
      return published
          .filter(_ -> key.equals(NodeAddresses.KEY))
          .map(text -> text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public List<LogEntry> log(int max) {
      return List.of();
    }

    @Override
    public List<Cidr> addresses() {
      return List.of(new Cidr("10.0.0.1", 24), new Cidr("10.1.0.1", 24));
    }

    @Override
    public List<String> named(NodeName host) {
      return List.of();
    }

    @Override
    public boolean reaches(LinkAddress from, String address) {
      return false;
    }
  }

  @BeforeEach
  void open() throws IOException {
    tree = new Tree(Files.createDirectories(root.resolve("etc/pve")), Tree.LIMIT);
    restart();
  }

  @AfterEach
  void close() {
    tree.close();
  }

  private void restart() {
    traffic =
        new ClusterTraffic(
            tree,
            new Surroundings(),
            root.resolve("state.json"),
            new TrafficHost(
                root,
                new Surroundings(),
                name -> dns.apply(name),
                () -> Instant.ofEpochSecond(seconds.get()),
                () -> TimeUnit.SECONDS.toNanos(seconds.get()),
                work -> background.execute(work)));
  }

  /** {@code >} begins an indented line, and {@code ;;} any other. */
  private void write(String path, String text) throws IOException {
    Path file = root.resolve("etc/pve").resolve(path).normalize();
    Files.createDirectories(file.getParent());
    Files.writeString(file, text.replace(" > ", "\n\t").replace(";;", "\n") + "\n");
  }

  /** The packet is a direction, a protocol, the peer, and the destination port or ICMP type. */
  private boolean passes(String packet) {
    String[] words = packet.split(" ", -1);
    int port = Integer.parseInt(words[3]);
    return traffic.of(SELF).stream()
        .filter(entry -> entry.direction().name().equals(words[0]))
        .filter(entry ->
            entry.peers().included().stream()
                .anyMatch(range -> range.contains(Address.parse(words[2]).orElseThrow())))
        .map(RequiredTraffic::service)
        .filter(service -> service.protocol() == Protocols.number(words[1]).orElseThrow())
        .anyMatch(service ->
            service.icmpType().orElse(-1) == port
                || service.destinationPorts().stream()
                    .anyMatch(range -> range.first() <= port && port <= range.last()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          storage.cfg | nfs: nas > server 10.5.0.1 > export /x | OUT udp 10.5.0.1 20048 | IN tcp 10.5.0.1 111
          storage.cfg | nfs: nas > server 10.5.0.1 > export /x > options vers=4.2 | OUT tcp 10.5.0.1 2049 | OUT tcp 10.5.0.1 22
          storage.cfg | nfs: nas > server 10.5.0.1 > export /x > options vers=3 | IN udp 10.5.0.1 111 | IN tcp 10.5.0.1 22
          storage.cfg | cifs: nas > server fd05::1 > share x > disable | OUT tcp fd05::1 445 | OUT tcp fd05::2 445
          storage.cfg | iscsi: san > portal [fd05::1]:3261 > target iqn.x | OUT tcp fd05::1 3261 | OUT tcp fd05::2 3261
          storage.cfg | pbs: backup > server 10.5.0.1 > datastore x | OUT tcp 10.5.0.1 8007 | IN tcp 10.5.0.1 8007
          storage.cfg | rbd: ext > monhost 10.5.0.1;10.5.0.2:6790 | OUT tcp 10.5.0.2 6790 | OUT tcp 10.5.0.1 6790
          storage.cfg | cephfs: ext > monhost 10.5.0.1 | OUT tcp 10.6.0.9 6803 | IN tcp 10.5.0.1 6803
          ceph.conf | [global] > cluster network = 10.6.0.1/24, 10.7.0.0/24 | IN tcp 10.7.0.9 7500 | IN tcp 10.7.0.9 22
          ceph.conf | [global] > mon_host = [v2:10.5.0.1:3300/0,v1:10.5.0.1:6789/0] [v2:[fd05::1]:3301] | IN tcp fd05::1 3301 | IN tcp 10.5.0.2 3300
          ha/fence.cfg | device bmc fence_ipmilan ipaddr=10.3.0.1 | OUT udp 10.3.0.1 623 | OUT tcp 10.3.0.1 443
          ha/fence.cfg | device bmc fence_redfish port_as_ip=1;;connect bmc node=node1 plug=10.3.0.1 ipport=8443 | OUT tcp 10.3.0.1 8443 | OUT tcp 10.3.0.1 443
          ha/fence.cfg | device pdu fence_apc_snmp ip=10.3.0.1 | OUT udp 10.3.0.1 161 | IN udp 10.3.0.1 161
          ha/fence.cfg | device pdu fence_apc ip=10.3.0.1 | OUT tcp 10.3.0.1 23 | OUT tcp 10.3.0.2 23
          ha/quorate-probes.cfg | probe: vm:100 > check https://[fd04::1]/up | OUT tcp fd04::1 443 | OUT tcp fd04::1 80
          ha/quorate-order.cfg | start-order: db > resources vm:101 > after vm:100 > ready tcp:10.4.0.1:5432 | OUT tcp 10.4.0.1 5432 | IN tcp 10.4.0.1 5432
          quorate.cfg | impairments: uplink-probes=vmbr0@fd04::1 | OUT icmpv6 fd04::1 135 | OUT icmpv6 fd04::1 128
          datacenter.cfg | migration: secure,network=10.9.0.0/24 | IN tcp 10.9.0.7 60000 | IN tcp 10.9.0.7 22
          datacenter.cfg | replication: secure,network=10.9.0.0/24 | OUT tcp 10.9.0.7 60100 | IN tcp 10.9.0.7 8006
          ../resolv.conf | nameserver 10.3.0.53;;#nameserver 10.3.0.54 | OUT udp 10.3.0.53 53 | OUT udp 10.3.0.54 53
          ../network/interfaces.d/lan | iface vmbr0 inet dhcp | OUT udp 255.255.255.255 67 | IN udp fe80::1 546
          """)
  void aSettingOpensOnlyItsTraffic(String file, String text, String open, String closed)
      throws IOException {
    assertThat(traffic.of(SELF)).isEmpty();
    write(file, text);
    assertThat(passes(open)).isTrue();
    assertThat(passes(closed)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          storage.cfg | nfs: nas > server HOST > export /x > options vers=4.2 | IN tcp 10.1.0.2 2049
          storage.cfg | nfs: nas > server HOST > export /x > options vers=3 | IN udp 10.1.0.2 20048
          storage.cfg | cifs: nas > server HOST > share x | IN tcp 10.1.0.2 445
          storage.cfg | iscsi: san > portal HOST:3261 > target iqn.x | IN tcp 10.1.0.2 3261
          storage.cfg | pbs: backup > server HOST > datastore x | IN tcp 10.1.0.2 8007
          storage.cfg | rbd: ext > monhost HOST:6790 | IN tcp 10.1.0.2 6790
          ha/fence.cfg | device bmc fence_ipmilan ipaddr=HOST | IN udp 10.1.0.2 623
          ../resolv.conf | nameserver HOST | IN udp 10.1.0.2 53
          """)
  void aNodeThatIsTheServerAcceptsTheOthers(String file, String text, String packet)
      throws IOException {
    write("corosync.conf", COROSYNC);
    write(file, text.replace("HOST", "10.5.0.1"));
    assertThat(passes(packet)).isFalse();

    write(file, text.replace("HOST", "10.1.0.1"));

    assertThat(passes(packet)).isTrue();
    assertThat(passes(packet.replace("10.1.0.2", "10.1.0.99"))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"corosync.conf", "../corosync/corosync.conf"})
  void theNodesReachEachOther(String file) throws IOException {
    write(file, COROSYNC);
    assertThat(
            List.of(
                "IN udp 10.0.0.99 5405",
                "OUT udp 10.2.0.2 5407",
                "IN sctp fd00::2 6000",
                "IN tcp 10.1.0.2 8006",
                "OUT tcp 10.2.0.2 60100",
                "IN tcp fd00::2 22",
                "IN udp 10.2.0.2 5413",
                "IN icmp 10.0.0.2 8",
                "OUT tcp 10.8.0.1 5403",
                "OUT icmp 10.8.0.2 8",
                "OUT tcp 10.0.0.99 8006"))
        .allMatch(this::passes);
    assertThat(
            List.of(
                "IN udp 10.1.0.99 5405",
                "IN tcp 10.0.0.99 8006",
                "IN tcp 10.0.0.99 22",
                "IN tcp 10.0.0.2 80",
                "IN tcp 10.8.0.1 5403"))
        .noneMatch(this::passes);
    assertThat(traffic.of(SELF))
        .filteredOn(entry -> entry.purpose().equals("Corosync"))
        .allMatch(RequiredTraffic::untracked)
        .filteredOn(entry -> !entry.service().sourcePorts().isEmpty())
        .extracting(RequiredTraffic::direction)
        .containsExactly(IN, OUT);
  }

  @Test
  void aJoinTokenOpensTheApiUntilItExpires() throws IOException {
    write("corosync.conf", COROSYNC);
    write(JoinTokens.PATH, "a".repeat(64) + " 100");
    assertThat(passes("IN tcp 10.0.0.99 8006")).isTrue();
    seconds.set(100);
    assertThat(passes("IN tcp 10.0.0.99 8006")).isFalse();
  }

  @Test
  void discoveredPortalsAndACephClientsNetworkCount() throws IOException {
    write(
        "storage.cfg",
        "iscsi: san > portal 10.5.0.1 > target iqn.x;;;;rbd: ext > monhost 10.6.0.1");
    write("../iscsi/nodes/iqn.x/10.5.1.1,3262,1/default", "");
    write("priv/ceph/ext.conf", "[global] > public_network = 10.6.0.0/24");
    assertThat(List.of("OUT tcp 10.5.1.1 3262", "OUT tcp 10.6.0.9 6800")).allMatch(this::passes);
    assertThat(passes("OUT tcp 10.7.0.9 6800")).isFalse();
  }

  @Test
  void unreadableSourcesShrinkNothingEvenAfterARestart() throws IOException {
    write("corosync.conf", COROSYNC);
    write("storage.cfg", "nfs: nas > server 10.5.0.1 > export /x");
    write("ha/fence.cfg", "device bmc fence_ipmilan ip=10.3.0.1");
    List<RequiredTraffic> before = traffic.of(SELF);
    write("corosync.conf", "totem {");
    write("storage.cfg", "nfs nas > server 10.5.0.1");
    write("ha/fence.cfg", "devce bmc fence_ipmilan ip=10.3.0.1");
    published = Optional.empty();
    nodes = List.of();
    assertThat(traffic.of(SELF)).isEqualTo(before);
    tree.close();
    restart();
    assertThat(traffic.of(SELF)).isEqualTo(before);
  }

  @Test
  void anEmptiedOrMissingFileKeepsTheStoragesOpen() throws IOException {
    write("storage.cfg", "nfs: nas > server 10.5.0.1 > export /x;;;;rbd: pool > pool x");
    write("ceph.conf", "[global] > public_network = 10.6.0.0/24");
    List<String> packets = List.of("OUT tcp 10.5.0.1 2049", "IN tcp 10.6.0.9 6800");
    assertThat(packets).allMatch(this::passes);
    Files.delete(root.resolve("etc/pve/ceph.conf"));
    assertThat(packets).allMatch(this::passes);
    write("storage.cfg", "");
    assertThat(packets).allMatch(this::passes);
    Files.delete(root.resolve("etc/pve/storage.cfg"));
    restart();
    assertThat(packets).allMatch(this::passes);
    write("storage.cfg", "# none");
    assertThat(packets).noneMatch(this::passes);
  }

  @Test
  void aStalledDiskDelaysNoAnswerAndThenGetsTheNewestState() throws IOException {
    List<Runnable> writes = new ArrayList<>();
    background = writes::add;
    for (String server : List.of("10.5.0.1", "10.5.0.2")) {
      write("storage.cfg", "nfs: nas > server " + server + " > export /x");
      assertThat(passes("OUT tcp " + server + " 2049")).isTrue();
    }
    assertThat(root.resolve("state.json")).doesNotExist();
    assertThat(writes).hasSize(1);
    background = Runnable::run;
    writes.getFirst().run();
    assertThat(root.resolve("state.json")).content().contains("10.5.0.2");
  }

  @Test
  void whatIsRemovedIsClosed() throws IOException {
    write("corosync.conf", COROSYNC);
    write("storage.cfg", "nfs: nas > server 10.5.0.1 > export /x");
    List<String> packets = List.of("OUT tcp 10.5.0.1 2049", "IN tcp 10.2.0.2 22");
    assertThat(packets).allMatch(this::passes);
    write("storage.cfg", "dir: local > path /x");
    published = Optional.empty();
    nodes = List.of(new ClusterNode(SELF, 1, true, true, "10.1.0.1"));
    assertThat(packets).noneMatch(this::passes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"unknown.test", "}\n}\n}"})
  void corosyncIsOpenToAnyoneWhileAMemberIsUnknown(String address) throws IOException {
    Files.writeString(root.resolve("state.json"), "{}");
    write("corosync.conf", COROSYNC.replace("10.0.0.2", address));
    assertThat(passes("IN udp 192.0.2.1 5405")).isTrue();
    assertThat(passes("IN tcp 192.0.2.1 8006")).isFalse();
  }

  @Test
  void aNameKeepsItsAddressesWhileDnsHangsOrFails() throws Exception {
    write("storage.cfg", "cifs: nas > server nas.test > share x");
    dns = _ -> List.of("10.5.0.1");
    await("OUT tcp 10.5.0.1 445");
    CompletableFuture<List<String>> hanging = new CompletableFuture<>();
    dns = _ -> hanging.join();
    restart();
    assertThat(passes("OUT tcp 10.5.0.1 445")).isTrue();
    hanging.complete(List.of());
    dns = _ -> List.of("10.5.0.2");
    await("OUT tcp 10.5.0.2 445");
    assertThat(passes("OUT tcp 10.5.0.1 445")).as("the existing mount").isTrue();
  }

  private void await(String packet) throws InterruptedException {
    for (int tries = 0; tries < 3000 && !passes(packet); tries++) {
      seconds.addAndGet(60);
      Thread.sleep(10);
    }
    assertThat(passes(packet)).isTrue();
  }

  @Test
  void aTimeoutIsNotRepeatedForEachSource() {
    Reading known = Reading.of(ClusterNeeds.nodes(5413));
    Readings readings =
        new Readings(Map.of("second", known), () -> TimeUnit.SECONDS.toNanos(seconds.get()));
    readings.read(
        "first",
        () -> {
          seconds.addAndGet(10);
          throw new IOException("timed out");
        });
    assertThat(readings.read("second", () -> Reading.NOTHING).needs()).isEqualTo(known.needs());
  }

  @Test
  void aProbePassesTheGuestsFilter() throws IOException {
    Policy drop = new Policy(Action.DROP, LogLevel.NOLOG, Optional.empty());
    List<GuestFilter> guests =
        List.of(
            new GuestFilter(
                new VmId(100), List.of(), List.of(), drop, drop, true, true, false, false));
    assertThat(ProbeRules.addedTo(guests, traffic.of(SELF))).isEqualTo(guests);
    write("ha/quorate-probes.cfg", "probe: vm:100 > check tcp:10.4.0.1:80");
    FilterRule rule = ProbeRules.addedTo(guests, traffic.of(SELF)).getFirst().rules().getFirst();
    assertThat(rule.action()).isEqualTo(Action.ACCEPT);
    assertThat(rule.source().orElseThrow().included())
        .hasToString("[10.0.0.1, 10.1.0.1, 10.1.0.2, 10.2.0.2]");
    assertThat(rule.destination().orElseThrow().included()).hasToString("[10.4.0.1]");
    assertThat(rule.services().getFirst().destinationPorts()).containsExactly(PortRange.of(80));
  }
}
