package org.quorate.lab.network;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Processes;
import tools.jackson.databind.json.JsonMapper;

/**
 * The routed link between the management networks of the lab's two clusters. Only TCP connections
 * to the API port pass. Its state is in the switches' namespaces, and ends with them.
 */
public final class ClusterLink {
  /** The latency of a round trip. */
  public static final int ROUND_TRIP_MS = 40;

  private static final JsonMapper JSON = new JsonMapper();
  private static final String DEVICE = "wan";

  /** Without connection tracking, so that a connection survives a short cut. */
  private static final String RULES =
      """
      table inet link
      delete table inet link
      table inet link {
        chain cut {
        }
        chain forward {
          type filter hook forward priority 0; policy accept;
          iifname != "wan" oifname != "wan" accept
          jump cut
          tcp dport 8006 accept
          tcp sport 8006 tcp flags & (syn | ack) != syn accept
          drop
        }
      }
      """;

  private ClusterLink() {}

  /** Joins the two switches, unless they are joined. */
  public static void create(LabPaths paths) {
    String first = Site.FIRST.switchNamespace();
    if (in(Site.FIRST, "ip", "link", "show", DEVICE).run().ok()) {
      return;
    }
    var filtered = in(Site.FIRST, "nft", "-f", "-").reading(RULES).check();
    List<String> entry = new ArrayList<>(Namespaces.enter(first));
    entry.addAll(List.of("env", Processes.MARKER + "=" + paths.state())); // so that 'down' ends it
    var line = DelayedLine.start(entry, DEVICE, "far-end", ROUND_TRIP_MS / 2);
    Namespaces.ip(
        first,
        List.of(
            "link set far-end netns %s name %s".formatted(Site.SECOND.switchNamespace(), DEVICE)));
    for (Site site : Site.values()) {
      Namespaces.ip(
          site.switchNamespace(),
          List.of(
              "addr add %s/30 dev %s".formatted(end(site), DEVICE),
              "link set %s up".formatted(DEVICE),
              "route add %s via %s"
                  .formatted(site.other().managementNetwork(), end(site.other()))));
      var routing = in(site, "sysctl", "-w", "net.ipv4.ip_forward=1").check();
    }
  }

  private static String end(Site site) {
    return "10.79.0." + (site.ordinal() + 1);
  }

  /** Drops every packet in both directions, without telling the senders. */
  public static void cut() {
    var unused = in(Site.FIRST, "nft", "add rule inet link cut drop").check();
  }

  public static void heal() {
    var unused = in(Site.FIRST, "nft", "flush chain inet link cut").check();
  }

  public static boolean isCut() {
    return in(Site.FIRST, "nft", "list chain inet link cut").check().contains("drop");
  }

  /** Limits each direction to that many Mbit/s, or removes the limit. */
  public static void limit(OptionalInt megabits) {
    for (Site site : Site.values()) {
      String queue =
          megabits.isEmpty()
              ? "pfifo limit 1000"
              : "tbf rate %dmbit burst 256k latency 100ms".formatted(megabits.getAsInt());
      String command = "tc qdisc replace dev %s root %s".formatted(DEVICE, queue);
      var unused = in(site, command.split(" ", -1)).check();
    }
  }

  /** The bytes that a site has sent over the link, with the headers of their packets. */
  public static long sentBy(Site site) {
    String device = in(site, "ip", "-json", "-stats", "link", "show", DEVICE).check();
    return JSON.readTree(device).at("/0/stats64/tx/bytes").asLong();
  }

  private static Command in(Site site, String... argv) {
    return Command.of(argv).by(Namespaces.enter(site.switchNamespace()), " in the switch");
  }
}
