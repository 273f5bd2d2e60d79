package org.quorate.lab.bare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.quorate.lab.network.DelayedLine;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.process.Command;

/** The network namespaces of bare nodes and the switch between them, whose ports can be cut. */
public final class BareNetwork {
  /** Which frames of a cut port are dropped. */
  public enum Direction {
    /** The node receives, but its own frames are dropped. */
    FROM_NODE,
    /** The node sends, but frames to it are dropped. */
    TO_NODE,
    BOTH
  }

  private record Port(int node, int link) implements Comparable<Port> {
    @Override
    public int compareTo(Port other) {
      return Integer.compare(
          node * BarePlan.LINKS + link, other.node * BarePlan.LINKS + other.link);
    }
  }

  private static final Pattern DROPPED = Pattern.compile("counter packets [1-9]");

  /**
   * Several clusters may run on a machine. With a pid of 7 digits, port names fit into 15 bytes.
   */
  private final String tag = "qb" + ProcessHandle.current().pid();

  /**
   * The namespaces that this object created; a name that already existed belongs to another
   * cluster.
   */
  private final List<String> created = new ArrayList<>();

  private final int size;
  private final Map<Port, Direction> cuts = new TreeMap<>();
  private final List<DelayedLine> lines = new ArrayList<>(); // between two sites, if there are any

  BareNetwork(int size) {
    this.size = size;
  }

  String namespace(int node) {
    return tag + "n" + node;
  }

  private String networkSwitch() {
    return tag + "sw";
  }

  private String port(int node, int link) {
    return tag + "p" + node + link;
  }

  void create() {
    add(networkSwitch());
    List<String> lines = new ArrayList<>(List.of("link set lo up"));
    for (int link = 0; link < BarePlan.LINKS; link++) {
      lines.add("link add br" + link + " type bridge forward_delay 0 mcast_snooping 0");
      lines.add("link set br" + link + " up");
    }
    Namespaces.ip(networkSwitch(), lines);
    for (int node = 1; node <= size; node++) {
      connect(node);
    }
  }

  private void connect(int node) {
    add(namespace(node));
    List<String> atSwitch = new ArrayList<>();
    List<String> atNode = new ArrayList<>(List.of("link set lo up"));
    for (int link = 0; link < BarePlan.LINKS; link++) {
      String port = port(node, link);
      atSwitch.add(
          "link add %s type veth peer name link%d netns %s".formatted(port, link, namespace(node)));
      atSwitch.add("link set %s master br%d up".formatted(port, link));
      atNode.add("addr add %s/24 dev link%d".formatted(BarePlan.address(node, link), link));
      atNode.add("link set link%d up".formatted(link));
    }
    Namespaces.ip(networkSwitch(), atSwitch);
    Namespaces.ip(namespace(node), atNode);
  }

  private void add(String namespace) {
    var unused = Command.of("ip", "netns", "add", namespace).check();
    created.add(namespace);
  }

  /**
   * Moves the nodes from that number on to a second site.
   *
   * @param wayMs the one-way latency between the sites
   */
  public void apart(int first, int wayMs) {
    for (int link = 0; link < BarePlan.LINKS; link++) {
      List<String> moves = new ArrayList<>();
      moves.add("link add far%d type bridge forward_delay 0 mcast_snooping 0".formatted(link));
      moves.add("link set far%d up".formatted(link));
      for (int node = first; node <= size; node++) {
        moves.add("link set %s master far%d".formatted(port(node, link), link));
      }
      Namespaces.ip(networkSwitch(), moves);
      lines.add(DelayedLine.lay(networkSwitch(), "br" + link, "far" + link, wayMs));
    }
  }

  boolean hasDelayedLines() {
    return !lines.isEmpty();
  }

  /** Cuts one link of a node, in addition to what is cut already. */
  public synchronized void cut(int node, int link, Direction direction) {
    cuts.put(new Port(node, link), direction);
    apply();
  }

  /** Restores all links of a node. */
  public synchronized void heal(int node) {
    cuts.keySet().removeIf(port -> port.node() == node);
    apply();
  }

  /** Whether the cuts have dropped a frame since they were last changed. */
  public synchronized boolean hasDropped() {
    String rules =
        Command.of("nft", "list", "table", "bridge", "bare")
            .by(Namespaces.enter(networkSwitch()), " in the switch")
            .check();
    return DROPPED.matcher(rules).find();
  }

  private void apply() {
    StringBuilder rules = new StringBuilder();
    cuts.forEach((port, direction) -> {
      String name = port(port.node(), port.link());
      if (direction != Direction.TO_NODE) {
        rules.append("    iifname \"").append(name).append("\" counter drop\n");
      }
      if (direction != Direction.FROM_NODE) {
        rules.append("    oifname \"").append(name).append("\" counter drop\n");
      }
    });
    String script =
        """
        table bridge bare
        delete table bridge bare
        table bridge bare {
          chain cut {
            type filter hook forward priority 0; policy accept;
        %s  }
        }
        """
            .formatted(rules);
    var unused =
        Command.of("nft", "-f", "-")
            .by(Namespaces.enter(networkSwitch()), " in the switch")
            .reading(script)
            .check();
  }

  void delete() {
    lines.forEach(DelayedLine::close);
    created.reversed().forEach(BareNetwork::delete);
    created.clear();
  }

  private static void delete(String namespace) {
    var unused = Command.of("ip", "netns", "delete", namespace).run();
  }
}
