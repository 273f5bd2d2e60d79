package org.quorate.fencing.agent;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;

/**
 * One device of fence.cfg with its connections, as configured.
 *
 * @param agent program name, {@code fence_ipmilan}
 * @param options those of the device's own line, in their order; may hold secrets
 */
public record FenceEntry(
    String name,
    OptionalInt priority,
    String agent,
    Map<String, String> options,
    List<Connection> connections) {

  /**
   * A node that is connected to the device.
   *
   * @param options usually the plug
   */
  public record Connection(NodeName node, OptionalInt priority, Map<String, String> options) {
    /** "node1", or "node1/3" on plug 3. */
    public String place() {
      String plug = options.get(PLUG);
      return plug == null ? node.value() : node + "/" + plug;
    }

    /** "pdu", or "pdu/3" on plug 3; "port" is the agents' older name for the plug. */
    public String switchName(String device) {
      String plug = options.getOrDefault(PLUG, options.get("port"));
      return plug == null ? device : device + "/" + plug;
    }

    /** Parses a connection in the format of {@link #place}. */
    public static Connection at(String place) {
      int slash = place.indexOf('/');
      return slash < 0
          ? new Connection(new NodeName(place), OptionalInt.empty(), Map.of())
          : new Connection(
              new NodeName(place.substring(0, slash)),
              OptionalInt.empty(),
              Map.of(PLUG, place.substring(slash + 1)));
    }
  }

  public static final int PRIORITY_DEFAULT = 1;

  private static final String PLUG = "plug";

  /** The same device with this priority for all its connections. */
  public FenceEntry withPriority(int rank) {
    return new FenceEntry(
        name,
        OptionalInt.of(rank),
        agent,
        options,
        connections.stream()
            .map(one -> new Connection(one.node(), OptionalInt.empty(), one.options()))
            .toList());
  }

  /** Whether an option's value must never be displayed. */
  public static boolean isSecret(String option) {
    return AgentOptions.SECRETS.matcher(option).matches();
  }

  /** The option's present name: the agents also accept older ones, and hyphens. */
  public static String canonicalName(String option) {
    return SwitchTarget.canonicalName(option);
  }

  /** Parses {@code key="value"} words, as in a line of the file. */
  public static Map<String, String> options(String text) {
    return FenceReader.options(FenceTokenizer.split(text));
  }

  /** The inverse of {@link #options(String)}. */
  public static String words(Map<String, String> options) {
    StringBuilder words = new StringBuilder();
    options.forEach((key, value) ->
        words
            .append(words.isEmpty() ? "" : " ")
            .append(key)
            .append('=')
            .append(FenceTokenizer.quoted(value)));
    return words.toString();
  }

  /**
   * The lines of the file.
   *
   * @throws InvalidInput when a value would break its line
   */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(("device " + named(priority) + " " + agent + " " + words(options)).strip());
    for (Connection connection : connections) {
      Map<String, String> all = new LinkedHashMap<>(Map.of("node", connection.node().value()));
      all.putAll(connection.options());
      lines.add("connect " + named(connection.priority()) + " " + words(all));
    }
    return lines;
  }

  private String named(OptionalInt rank) {
    return rank.isPresent() ? name + ":" + rank.getAsInt() : name;
  }

  /** Without the options: they may hold a password. */
  @Override
  public String toString() {
    return name + " (" + agent + ")";
  }
}
