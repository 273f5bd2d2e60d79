package org.quorate.firewall.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.firewall.kernel.BridgedGuests.HOST;
import static org.quorate.firewall.kernel.BridgedGuests.PATIENCE_MS;
import static org.quorate.firewall.kernel.BridgedGuests.address;
import static org.quorate.firewall.kernel.BridgedGuests.assertDropped;
import static org.quorate.firewall.kernel.BridgedGuests.assertPasses;
import static org.quorate.firewall.kernel.BridgedGuests.receives;
import static org.quorate.firewall.kernel.BridgedGuests.send;
import static org.quorate.firewall.kernel.BridgedGuests.shell;
import static org.quorate.firewall.kernel.BridgedGuests.udp;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.nft.BridgeTracking;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.firewall.nft.SampleRules;
import org.quorate.firewall.node.NftKernel;
import org.quorate.firewall.node.NodeNetworks;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.RateLimit;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.TrackingFacts;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.testing.Patience;

/** The cases of {@link KernelRulesetTest}. Their sockets end with the process. */
enum KernelScenario {
  EVERY_WAY_OF_LOADING_GIVES_THE_SAME_TABLES {
    @Override
    void run() throws Exception {
      List<NodeRules> series =
          List.of(
              SampleRules.of(""),
              SampleRules.of(RICH_HOST, RICH_GUEST),
              SampleRules.of(
                  RICH_HOST, RICH_GUEST + "OUT DROP -dest +ipfilter-net0", "ipfilter: 1"),
              SampleRules.of("nftables: 1"),
              SampleRules.of("enable: 0", "", RICH_GUEST),
              SampleRules.of("", "macfilter: 0"),
              SampleRules.of(""),
              NodeRules.NONE);
      Ruleset before = Ruleset.EMPTY;
      for (NodeRules rules : series) {
        Ruleset next = KERNEL.compile(rules);
        List<String> changed = listingAfter(next.changesFrom(before));
        listingAfter(before.script());
        assertThat(listingAfter(next.replacing(TableQueries.objects()))).isEqualTo(changed);
        assertThat(listingAfter(next.script())).isEqualTo(changed);
        before = next;
      }
      assertThat(shell("nft list ruleset")).isEmpty();
    }
  },
  /** Debian's kernel has them all, but the host's may not. */
  EVERY_HELPER_LOADS {
    @Override
    void run() throws Exception {
      String helpers = "nf_conntrack_helpers: amanda,ftp,irc,netbios-ns,pptp,sane,sip,snmp,tftp";
      load(helpers, "");
      List<String> loaded = listingAfter("");
      Ruleset again = KERNEL.compile(SampleRules.of(helpers, ""));
      assertThat(listingAfter(again.replacing(TableQueries.objects()))).isEqualTo(loaded);
      assertThat(String.join("\n", loaded)).contains("helper_amanda", "helper_sip");
    }
  },
  ONLY_CHANGES_OF_THE_OWN_TABLES_CAUSE_A_RELOAD {
    @Override
    void run() throws Exception {
      load("", "");
      shell("nft add table inet other");
      int generation = TableQueries.generation();
      load("", "");
      assertThat(TableQueries.generation()).isEqualTo(generation);
      List<String> listing = listingAfter("");
      for (String damage :
          List.of(
              "flush ruleset; add table inet other",
              "insert rule inet quorate_firewall host_in accept",
              "flush map bridge quorate_firewall receivers",
              "add table inet quorate_firewall { flags dormant; }",
              "add counter inet quorate_firewall extra")) {
        Semaphore woken = new Semaphore(0);
        ChangeWatch watch = new ChangeWatch(woken::release);
        KERNEL.signalChange(watch);
        assertThat(watch.idleDelay(Duration.ZERO)).isEqualTo(ChangeWatch.IDLE);
        listingAfter(damage + "\n");
        assertThat(woken.tryAcquire(PATIENCE_MS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(KERNEL.isIntact()).as(damage).isFalse();
        load("", "");
        assertThat(listingAfter("")).as(damage).isEqualTo(listing);
      }
      KERNEL.remove();
      assertThat(KERNEL.tablesExist()).isFalse();
      assertThat(shell("nft list tables")).isEqualTo("table inet other\n");
    }
  },
  A_LARGE_LOAD_IS_VERIFIED_WHILE_ANOTHER_TABLE_CHANGES {
    @Override
    void run() throws Exception {
      String rules =
          IntStream.rangeClosed(1, 20)
              .mapToObj(
                  port -> "IN ACCEPT -p tcp -source 10.0.0.%d -dport %d\n".formatted(port, port))
              .collect(Collectors.joining("", "[RULES]\n", ""));
      Ruleset large =
          KERNEL.compile(
              SampleRules.of("", Collections.nCopies(1000, rules).toArray(String[]::new)));
      AtomicBoolean done = new AtomicBoolean();
      FutureTask<Boolean> other =
          new FutureTask<>(() -> {
            while (!done.get()) {
              shell("nft 'add table inet other; delete table inet other'; sleep 0.1");
            }
            return true;
          });
      Thread.ofPlatform().daemon().start(other);
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThat(KERNEL.load(large)).isEmpty();
      }
      done.set(true);
      other.get();
      assertThat(KERNEL.isIntact()).isTrue();
    }
  },

  A_REJECTED_RULESET_CHANGES_NOTHING {
    @Override
    void run() throws Exception {
      load("", "");
      NodeRules good = SampleRules.of("log_level_in: info");
      Ruleset bad =
          KERNEL.compile(
              new NodeRules(
                  good.host(),
                  List.of(),
                  List.of(),
                  AddressSet.EMPTY,
                  Optional.of(new RateLimit(-1, RateLimit.Unit.DAY, 1))));
      KERNEL.check(KERNEL.compile(good));
      assertThatThrownBy(() -> KERNEL.check(bad)).isInstanceOf(KernelRuleset.Rejected.class);
      assertThatThrownBy(() -> KERNEL.load(bad))
          .isInstanceOf(KernelRuleset.Rejected.class)
          .hasMessageContaining("limit rate -1");
      assertThat(KERNEL.isIntact()).isTrue();
      assertDropped(udp(101, 0), udp(100, 0), 1);
    }
  },
  A_SYSCTL_IS_RESTORED_WITH_THE_REMOVAL_OF_ITS_OPTION {
    @Override
    void run() throws Exception {
      String read = "cat /proc/sys/net/netfilter/nf_conntrack_tcp_timeout_syn_recv";
      load("nf_conntrack_tcp_timeout_syn_recv: 33");
      assertThat(shell(read)).isEqualTo("33\n");
      load("");
      assertThat(shell(read)).isEqualTo("60\n");
    }
  },
  /** As {@code sysctl --system} does, or ufw with its own {@code sysctl.conf}. */
  BRIDGE_NETFILTER_THAT_ANOTHER_PROGRAM_TURNS_OFF_IS_RESTORED {
    @Override
    void run() throws Exception {
      load("", "");
      DatagramSocket guest = udp(100, 0);
      DatagramSocket peer = udp(101, 0);
      assertPasses(guest, peer, 1);
      if (FirewallSysctls.hasBridgeNetfilter()) {
        shell("echo 0 > /proc/sys/net/bridge/bridge-nf-call-iptables");
      }
      if (KERNEL.tracking() == BridgeTracking.MARKED) {
        assertDropped(guest, peer, 1);
        assertThat(KERNEL.isIntact()).as("intact without br_netfilter").isFalse();
        int generation = TableQueries.generation();
        load("", "");
        assertThat(TableQueries.generation()).isEqualTo(generation);
      }
      assertThat(KERNEL.isIntact()).isTrue();
      assertPasses(guest, peer, 1);
    }
  },
  RELOADS_KEEP_CONNECTIONS_AND_LET_NOTHING_THROUGH {
    @Override
    void run() throws Exception {
      load("", "");
      DatagramSocket guest = udp(100, 0);
      DatagramSocket peer = udp(101, 0);
      assertPasses(guest, peer, 1);
      List<DatagramSocket> closed = List.of(udp(100, 9), udp(HOST, 9));
      AtomicBoolean done = new AtomicBoolean();
      FutureTask<Integer> flood =
          new FutureTask<>(() -> {
            int sent = 0;
            while (!done.get()) {
              send(peer, closed.get(sent++ % 2), 1);
            }
            return sent;
          });
      Thread.ofPlatform().daemon().start(flood);
      for (int round = 1; round <= 20; round++) {
        if (round % 2 == 0) {
          KERNEL.close(); // as a restart of the daemon
        }
        String rules = "[RULES]\nIN ACCEPT -p tcp -dport " + round;
        load(rules, rules);
        assertPasses(peer, guest, 1);
      }
      done.set(true);
      assertThat(flood.get()).isPositive();
      for (DatagramSocket socket : closed) {
        assertThat(receives(socket, 100)).isFalse();
      }
    }
  },
  A_FLUSH_OF_THE_RULESET_CHANGES_NO_VERDICT {
    @Override
    void run() throws Exception {
      String open = "[RULES]\nIN ACCEPT -p udp -dport ";
      load(open + 7, open + 7);
      load(open + 8, open + 8);
      KERNEL.close();
      shell("nft flush ruleset");
      DatagramSocket peer = udp(101, 0);
      for (int machine : List.of(HOST, 100)) {
        assertDropped(peer, udp(machine, 7), 1);
        assertPasses(peer, udp(machine, 8), 1);
        DatagramSocket client = udp(machine, 0);
        assertPasses(client, peer, 1);
        assertPasses(peer, client, 1);
      }

      // The next daemon leaves none of these rules, neither in a change nor in a removal.
      KernelRuleset next = new KernelRuleset(Path.of("/run/firewall/load.nft"));
      assertThat(next.load(next.compile(SampleRules.of(open + 9, open + 9)))).isEmpty();
      assertPasses(peer, udp(100, 9), 1);
      shell("nft flush ruleset");
      new KernelRuleset(Path.of("/run/firewall/load.nft")).remove();
      assertThat(shell("nft list ruleset")).isEmpty();
    }
  },
  A_COPY_THAT_HAS_LOST_ITS_PROCESS_IS_REPLACED {
    @Override
    void run() throws Exception {
      load("", "");
      Semaphore woken = new Semaphore(0);
      ChangeWatch watch = new ChangeWatch(woken::release);
      KERNEL.signalChange(watch);
      assertThat(watch.idleDelay(Duration.ZERO)).isEqualTo(ChangeWatch.IDLE);
      ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
      assertThat(woken.tryAcquire(PATIENCE_MS, TimeUnit.MILLISECONDS)).isTrue();
      assertThat(KERNEL.isIntact()).isFalse();
      load("", "");
      shell("nft flush ruleset");
      assertDropped(udp(101, 0), udp(100, 0), 1);
    }
  },
  /** Guests 102 and 104 have one address, 103 and 105 another; only 105 is unfiltered. */
  EQUAL_ADDRESSES_ON_TWO_BRIDGES_SHARE_NO_CONNECTION {
    @Override
    void run() throws Exception {
      shell("ip link add vmbr1 up type bridge; ip link add vmbr2 up type bridge");
      for (int guest = 102; guest <= 105; guest++) {
        BridgedGuests.add(guest, "vmbr" + (guest / 2 - 50), "10.0.0." + (2 + guest % 2));
      }
      String server = "[RULES]\nIN ACCEPT -p udp -dport 7";
      NodeRules rules =
          SampleRules.of(vmid -> "vmbr" + (vmid / 2 - 50), "", "", "", "", server, "");
      assertThat(KERNEL.load(KERNEL.compile(rules))).isEmpty();
      DatagramSocket client = udp(102, "10.0.0.2", 4000);
      DatagramSocket peer = udp(103, "10.0.0.3", 7);
      DatagramSocket twin = udp(104, "10.0.0.2", 4000);
      DatagramSocket stranger = udp(105, "10.0.0.3", 7);
      assertPasses(client, peer, 1);
      assertPasses(peer, client, 5000);
      assertDropped(stranger, twin, 1);
      assertPasses(twin, stranger, 5000);
      assertPasses(stranger, twin, 1);
      shell("nft flush ruleset");
      assertPasses(peer, client, 1);

      // The host routes and masquerades for a bridge on which it has no address.
      shell(
          """
          echo 1 > /proc/sys/net/ipv4/ip_forward; ip route add 10.0.0.2 dev vmbr1
          ip -n 102 route add default via 192.0.2.1 dev eth0 onlink
          nft 'table ip nat { chain c { type nat hook postrouting priority 100; oifname vmbr0 masquerade; }; }'
          """);
      rules = SampleRules.of(vmid -> "vmbr" + (vmid / 2 - 50), "", "", server, "");
      assertThat(KERNEL.load(KERNEL.compile(rules))).isEmpty();
      DatagramSocket outside = udp(101, 7);
      send(client, outside, 1);
      DatagramPacket request = new DatagramPacket(new byte[1], 1);
      outside.setSoTimeout(PATIENCE_MS);
      outside.receive(request);
      assertThat(request.getAddress()).isEqualTo(address(HOST, 0).getAddress());
      outside.send(request);
      assertThat(receives(client, PATIENCE_MS)).isTrue();
    }
  },
  A_GUEST_OPENS_AT_MOST_HALF_OF_THE_TABLE {
    @Override
    void run() throws Exception {
      Ruleset rules =
          KERNEL.compile(
              SampleRules.of("", "", "policy_in: ACCEPT"),
              Optional.empty(),
              new TrackingFacts(32_768, Set.of("vmbr0")));
      assertThat(KERNEL.load(rules)).isEmpty();
      shell("echo 600 > /proc/sys/net/netfilter/nf_conntrack_udp_timeout");
      DatagramSocket guest = udp(100, 0);
      DatagramSocket peer = udp(101, 7);
      for (int packet = 0; packet < 200; packet++) {
        assertPasses(guest, peer, 1); // one connection, however many packets get no reply
      }
      for (int port = 1000; port < 31_000; port++) {
        guest.send(new DatagramPacket(new byte[1], 1, address(101, port)));
        if (port == 20_000) {
          KERNEL.close(); // a restart of the daemon keeps the count
          assertThat(KERNEL.load(rules)).isEmpty();
        }
      }
      String count = shell("cat /proc/sys/net/netfilter/nf_conntrack_count").strip();
      assertThat(Integer.parseInt(count)).isBetween(16_000, 17_000);
      assertDropped(guest, udp(101, 8), 1);
      assertPasses(guest, peer, 1);
      assertPasses(peer, guest, 1);
      DatagramSocket host = udp(HOST, 0);
      assertPasses(host, peer, 1);
    }
  },
  FRAGMENTS_FOLLOW_THE_RULES_OF_THEIR_PACKET {
    @Override
    void run() throws Exception {
      load("nftables: 1\n[RULES]\nFORWARD DROP", "[RULES]\nIN ACCEPT -p udp -dport 7");
      DatagramSocket open = udp(100, 7);
      for (int sender : List.of(HOST, 101)) {
        assertPasses(udp(sender, 0), open, 5000);
        assertDropped(udp(sender, 0), udp(100, 0), 5000);
      }
    }
  },
  COROSYNC_IS_UNTRACKED_AND_OTHER_TABLES_STILL_DROP {
    @Override
    void run() throws Exception {
      load("[RULES]\nIN DROP\nOUT DROP", "");
      DatagramSocket host = udp(HOST, 5405);
      DatagramSocket peer = udp(101, 5405);
      listingAfter(
          """
          table inet other {
            chain in { type filter hook input priority 10; ct state != untracked drop; }
            chain out { type filter hook postrouting priority 10; ct state != untracked drop; }
          }
          """);
      assertPasses(peer, host, 1);
      assertPasses(host, peer, 1);
      listingAfter("flush table inet other\n");
      assertPasses(peer, host, 5000);
      assertPasses(host, peer, 5000);
      listingAfter("add rule inet other in drop\n");
      assertDropped(peer, host, 1);
      host.close();
      peer.close();
    }
  },
  COROSYNC_IS_TRACKED_BESIDE_ANOTHER_FIREWALL {
    @Override
    void run() throws Exception {
      NftKernel kernel = new NftKernel(Path.of("/run"), new FirewallLog(Path.of("/run")));
      NodeRules rules = SampleRules.of("enable: 0", "");
      try (DatagramSocket host = udp(HOST, 5405);
          DatagramSocket peer = udp(101, 5405)) {
        for (String family : List.of("inet", "ip")) {
          listingAfter("flush ruleset; table " + family + " other { chain unhooked { drop; }; }\n");
          kernel.load(rules);
          assertThat(kernel.isIntact()).isTrue();
          listingAfter(
              "table "
                  + family
                  + " other { chain in { type filter hook input priority 0; policy drop;"
                  + " ct state new,established accept; }; }\n");
          assertDropped(peer, host, 1);
          assertThat(kernel.isIntact()).isFalse();
          kernel.load(rules);
          assertPasses(peer, host, 1);
          assertThat(kernel.isIntact()).isTrue();
          assertThat(kernel.conntrackWarning()).isEmpty();
        }
      }
    }
  },

  A_MESH_ROUTES_ONLY_THE_TRAFFIC_OF_ITS_NODES {
    @Override
    void run() throws Exception {
      shell(
          "echo 1 > /proc/sys/net/ipv4/ip_forward; echo 0 | tee"
              + " /proc/sys/net/ipv4/conf/*/send_redirects; ip -n 101 route add 192.0.2.100 via"
              + " 192.0.2.1");
      NodeRules rules = SampleRules.of("nftables: 1\n[RULES]\nFORWARD DROP");
      AddressSet nodes = AddressSet.of(List.of(AddressRange.parse("192.0.2.100/31").orElseThrow()));
      List<RequiredTraffic> mesh =
          rules.required().stream()
              .map(link ->
                  new RequiredTraffic(
                      link.purpose(), link.direction(), nodes, link.service(), true))
              .toList();
      DatagramSocket sender = udp(101, 0);
      DatagramSocket corosync = udp(100, 5405);
      KERNEL.load(KERNEL.compile(rules));
      assertDropped(sender, corosync, 1);
      KERNEL.load(
          KERNEL.compile(new NodeRules(rules.host(), mesh, List.of(), nodes, Optional.empty())));
      assertPasses(sender, corosync, 1);
      assertDropped(sender, udp(100, 0), 1);
      shell("ip -n 101 route delete 192.0.2.100");
    }
  },

  AN_ADDRESS_THAT_IS_MISSING_FOR_A_MOMENT_KEEPS_ITS_NETWORK {
    @Override
    void run() throws Exception {
      NodeNetworks networks = new NodeNetworks();
      Address own = Address.parse("198.51.100.1").orElseThrow();
      assertThat(networks.of(own)).isEmpty();
      shell("ip address add 198.51.100.1/32 dev vmbr0");
      assertThat(new NodeNetworks().of(own).orElseThrow().included())
          .containsExactly(AddressRange.of(own));
      shell("ip address add 198.51.100.2/24 dev vmbr0");
      assertThat(networks.of(own).orElseThrow().included())
          .containsExactly(AddressRange.network(own, 24));
    }
  },

  A_MARK_FROM_OUTSIDE_IS_NO_CONNECTION {
    @Override
    void run() throws Exception {
      load("", "");
      listingAfter(
          "table bridge other { chain c { type filter hook prerouting priority -400; meta mark set"
              + " 0xffffffff; }; }\n");
      assertDropped(udp(101, 0), udp(100, 0), 1);
    }
  },
  A_LINK_LOCAL_DESTINATION_DOES_NOT_BYPASS_THE_FILTER {
    @Override
    void run() throws Exception {
      shell(
          "echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter; ip -n 100 neighbor replace 192.0.2.1"
              + " lladdr 01:80:c2:00:00:0e dev eth0");
      assertPasses(udp(100, 0), udp(HOST, 0), 1);
      load("enable: 0", "policy_out: DROP");
      assertDropped(udp(100, 0), udp(HOST, 0), 1);
      shell("ip -n 100 neighbor delete 192.0.2.1 dev eth0");
    }
  },
  A_HELPER_ADMITS_THE_RELATED_CONNECTION {
    @Override
    void run() throws Exception {
      load("nf_conntrack_helpers: tftp", "");
      DatagramSocket server = udp(101, 69);
      byte[] read = "\0\1file\0octet\0".getBytes(StandardCharsets.US_ASCII);
      for (int machine : List.of(HOST, 100)) {
        DatagramSocket client = udp(machine, 0);
        assertDropped(udp(101, 0), client, 1);
        client.send(new DatagramPacket(read, read.length, address(101, 69)));
        assertThat(receives(server, PATIENCE_MS)).isTrue();
        assertPasses(udp(101, 0), client, 1);
      }
    }
  },
  THE_LOG_IS_LIMITED_AND_SURVIVES_A_FULL_DISK {
    @Override
    void run() throws Exception {
      shell(
          "mkdir /run/small; mount -t tmpfs -o size=64k log /run/small; fallocate -l 64k"
              + " /run/small/filler");
      load(
          "log_level_in: err", "policy_in: ACCEPT\n[RULES]\nIN DROP -p udp -dport 11,13 -log info");
      FirewallLog log = new FirewallLog(Path.of("/run/small"));
      log.follow(true);
      DatagramSocket peer = udp(101, 4000);
      DatagramSocket host = udp(HOST, 11);
      assertDropped(peer, host, 1);
      await().atMost(Patience.LIMIT).until(() -> log.problem().isPresent());
      shell("rm /run/small/filler");
      DatagramSocket guest = udp(100, 11);
      for (int i = 0; i < 5; i++) {
        assertDropped(peer, guest, 1);
      }
      assertDropped(peer, host, 1);
      Path file = Path.of("/run/small/pve-firewall.log");
      await()
          .atMost(Patience.LIMIT)
          .until(() ->
              log.problem().isEmpty() && Files.readString(file).contains("policy DROP: IN=vmbr0"));
      List<String> lines = Files.readAllLines(file);
      assertThat(lines).hasSize(5);
      assertThat(lines.getFirst()).endsWith("not writable: 1");
      assertThat(lines.get(1))
          .matches(
              "100 6 tap100i0-IN \\S+ \\S+ DROP: .*OUT=tap100i0 .*SRC=192.0.2.101 DST=192.0.2.100"
                  + " .* PROTO=UDP SPT=4000 DPT=11 LEN=9");
      FirewallLog second = new FirewallLog(Path.of("/run"));
      assertThatThrownBy(() -> second.follow(true)).hasMessageContaining("NFLOG group");
      log.follow(false);
      await().atMost(Patience.LIMIT).ignoreExceptions().untilAsserted(() -> second.follow(true));
    }
  };

  private static final KernelRuleset KERNEL = new KernelRuleset(Path.of("/run/firewall/load.nft"));
  private static final String RICH_HOST =
      """
      nftables: 1
      tcpflags: 1
      tcp_flags_log_level: info
      protection_synflood: 1
      log_level_in: info
      nf_conntrack_helpers: ftp,irc,tftp
      [RULES]
      IN Ping(REJECT) -i vmbr+
      FORWARD REJECT -p sctp -dport 5 -source 2001:db8::1-2001:db8::5
      """;
  private static final String RICH_GUEST =
      "dhcp: 1\nlog_level_in: info\n[IPSET ipfilter-net0]\n"
          + IntStream.range(1, 10)
              .mapToObj(i -> "10.%d.0.0/24\n2001:db8:%d::/64\n".formatted(i, i))
              .collect(Collectors.joining())
          + "[RULES]\nIN SMB(ACCEPT) -log debug\n";

  abstract void run() throws Exception;

  private static void load(String host, String... guests) throws Exception {
    assertThat(KERNEL.load(KERNEL.compile(SampleRules.of(host, guests)))).isEmpty();
    assertThat(KERNEL.isIntact()).isTrue();
  }

  /** The objects of all tables but the copies, in an order that does not depend on their age. */
  private static List<String> listingAfter(String script) throws Exception {
    Files.writeString(Path.of("/run/test.nft"), script);
    String withoutCopies =
        shell("nft -f /run/test.nft; nft list ruleset")
            .replaceAll("(?ms)^table \\w+ quorate_firewall_.*?^}\n", "");
    return Stream.of(withoutCopies.split("\n(?=\t?\\S)")).map(String::strip).sorted().toList();
  }

  public static void main(String[] names) throws Exception {
    BridgedGuests.create();
    for (String name : names) {
      valueOf(name).run();
      KERNEL.remove();
      shell("nft flush ruleset");
    }
  }
}
