package org.quorate.fencing.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * {@code /etc/pve/ha/fence.cfg}: which switches cut which node's power.
 *
 * <pre>
 * # comment
 * device bmc1 fence_ipmilan ip="10.70.3.101" username="admin" password_file="fence/bmc1"
 * connect bmc1:1 node=node1
 * device pdu fence_apc ip=10.70.3.9 username=apc password="se cret"
 * connect pdu:2 node=node1 plug=3
 * connect pdu:2 node=node1 plug=4
 * options delay=auto power-on=1
 * options node=node1 delay=10
 * </pre>
 *
 * The number after the colon is the priority, 1 if there is none: the smallest is tried first,
 * switches of one priority (two power supplies) must all go off, larger numbers are the fallback.
 * It may be given on the device or on the connection, which takes precedence. All other words are
 * options of the agent. The file of a {@link SecretOption} is read by the runner, relative to
 * {@code /etc/pve/priv}, which only root can read, while fence.cfg itself is readable by the group
 * www-data.
 *
 * @param switches those of each node, without any that a bad line concerns
 * @param problems the bad lines
 * @param options of nodes without an {@code options} line of their own
 * @param nodeOptions of the other nodes
 */
public record FenceConfig(
    Map<NodeName, List<FenceSwitch>> switches,
    List<Problem> problems,
    FenceOptions options,
    Map<NodeName, FenceOptions> nodeOptions) {

  /** Larger files are refused: hundreds of devices fit. */
  public static final int MAX_CHARS = 512 << 10;

  /**
   * A line that is ignored.
   *
   * @param line counted from 1
   * @param reason without a final full stop; never quotes an option's value
   */
  public record Problem(int line, Message cause, Message consequence) {
    public Problem(int line, Message cause) {
      this(line, cause, Message.EMPTY);
    }

    public Message reason() {
      return cause.then("; ", consequence);
    }

    public Message message() {
      return Message.of("fence.line", "line {line}: {reason}", line, reason());
    }

    @Override
    public String toString() {
      return message().text();
    }
  }

  public FenceConfig {
    switches = Map.copyOf(switches);
    problems = List.copyOf(problems);
    nodeOptions = Map.copyOf(nodeOptions);
  }

  /** With the default settings. */
  public FenceConfig(Map<NodeName, List<FenceSwitch>> switches, List<Problem> problems) {
    this(switches, problems, FenceOptions.DEFAULTS, Map.of());
  }

  /** The settings that apply to a node. */
  public FenceOptions optionsOf(NodeName node) {
    return nodeOptions.getOrDefault(node, options);
  }

  /** No device at all. */
  public static FenceConfig empty() {
    return new FenceConfig(Map.of(), List.of());
  }

  /**
   * Parses any text without failing. A bad {@code connect} line disables that connection, and any
   * other bad line its device. The node's other switches of the same priority are disabled too,
   * since switching off only some power supplies proves nothing.
   */
  public static FenceConfig parse(String text) {
    return parse(text, node -> true);
  }

  /**
   * The same for a cluster: an outlet of an unknown node may be any node's other power supply, so
   * all outlets with its priority are disabled.
   */
  public static FenceConfig parse(String text, Predicate<NodeName> known) {
    if (text.length() > MAX_CHARS) {
      return new FenceConfig(
          Map.of(),
          List.of(
              new Problem(
                  1,
                  Message.of(
                      "fence.file-too-long",
                      "the file is longer than the limit of {max} characters",
                      MAX_CHARS))));
    }
    return new FenceFile(text).read().result(known);
  }

  /** Returns a copy with one more switch for a node. */
  public FenceConfig with(NodeName node, FenceSwitch more) {
    Map<NodeName, List<FenceSwitch>> all = new TreeMap<>(switches);
    List<FenceSwitch> its = new ArrayList<>(of(node));
    its.add(more);
    all.put(node, List.copyOf(its));
    return new FenceConfig(all, problems, options, nodeOptions);
  }

  public List<FenceSwitch> of(NodeName node) {
    return switches.getOrDefault(node, List.of());
  }

  /** The switches that are tried first. */
  public List<FenceSwitch> firstOf(NodeName node) {
    int first = of(node).stream().mapToInt(FenceSwitch::priority).min().orElse(0);
    return of(node).stream().filter(its -> its.priority() == first).toList();
  }

  /** Node names and switches, never a secret. */
  @Override
  public String toString() {
    return new TreeMap<>(switches) + " " + problems;
  }
}
