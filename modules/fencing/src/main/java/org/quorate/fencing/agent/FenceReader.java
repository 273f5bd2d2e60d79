package org.quorate.fencing.agent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;

/** Reads the lines of one {@link FenceConfig}; used once. */
final class FenceReader {
  private static final Pattern NAME =
      Pattern.compile("([A-Za-z0-9][A-Za-z0-9_.-]{0,62})(?::([0-9]{1,4}))?");
  private static final Pattern OPTION = Pattern.compile("([A-Za-z0-9][A-Za-z0-9_.-]{0,62})=(.*)");
  private static final Pattern NODE = Pattern.compile("\\snode=\"?([A-Za-z0-9.-]+)");
  static final String OPTIONS = "options";

  private record Device(String agent, Map<String, String> options, OptionalInt priority) {}

  private record Connection(
      int line, String device, NodeName node, Map<String, String> options, OptionalInt priority) {}

  private record Name(String text, OptionalInt priority) {}

  /** Devices read so far, by name. */
  private final Map<String, Device> devices = new LinkedHashMap<>();

  /** Connections read so far, in the file's order. */
  private final List<Connection> connections = new ArrayList<>();

  /** Devices with an invalid line; all their lines are disabled. */
  private final Set<String> disabled = new TreeSet<>();

  /** What is wrong with the lines read so far. */
  private final List<FenceConfig.Problem> problems = new ArrayList<>();

  /** The connections that cannot be used, as far as their lines could be read. */
  private final List<Connection> broken = new ArrayList<>();

  /** The priorities that device lines name, also lines that cannot be used. */
  private final Map<String, OptionalInt> devicePriorities = new HashMap<>();

  /** The devices of {@code connect} lines whose node cannot be read or does not exist. */
  private final List<Name> withoutNode = new ArrayList<>();

  /** The settings of the {@code options} lines read so far; the key is empty for the cluster. */
  private final Map<Optional<NodeName>, Map<String, String>> settings = new HashMap<>();

  void line(int number, String line) {
    if (line.isEmpty() || line.startsWith("#")) {
      return;
    }
    if (isOptions(line)) {
      settings(number, line);
      return;
    }
    Name name = nameIn(line);
    try {
      List<String> words = FenceTokenizer.split(line);
      switch (words.getFirst()) {
        case "device" -> device(name, words);
        case "connect" -> connect(number, name, words);
        default ->
            throw new InvalidInput(
                Message.of(
                    "fence.unknown-keyword",
                    "unknown keyword '{word}': use 'device', 'connect' or 'options'",
                    Quoted.of(words.getFirst())));
      }
    } catch (InvalidInput bad) {
      problems.add(
          new FenceConfig.Problem(number, ErrorText.message(bad), disable(number, name, line)));
    }
  }

  /** Disables the subject of a bad line, and returns a text that says so. */
  private Message disable(int number, @Nullable Name name, String line) {
    Optional<NodeName> node = line.matches("device\\s.*") ? Optional.empty() : nodeIn(line);
    if (node.isPresent()) {
      Name device = name == null ? new Name("", OptionalInt.empty()) : name;
      broken.add(new Connection(number, device.text(), node.get(), Map.of(), device.priority()));
      return disabledFor(node.get());
    }
    if (name == null) {
      return Message.EMPTY;
    }
    disabled.add(name.text());
    if (line.matches("connect\\s.*")) {
      withoutNode.add(name);
      return Message.of(
          "fence.outlets-disabled",
          "device '{device}' and all outlets with this priority are disabled",
          name.text());
    }
    devicePriorities.putIfAbsent(name.text(), name.priority());
    return Message.of("fence.device-disabled", "device '{device}' is disabled", name.text());
  }

  private static Message disabledFor(NodeName node) {
    return Message.of(
        "fence.level-disabled",
        "the fence devices of '{node}' with this priority are disabled",
        node);
  }

  static boolean isOptions(String line) {
    return line.strip().matches(OPTIONS + "(\\s.*)?");
  }

  /** The node that a line names, read even where the rest of it is broken. */
  static Optional<NodeName> nodeIn(String line) {
    Matcher node = NODE.matcher(line);
    return node.find() ? NodeName.of(node.group(1)) : Optional.empty();
  }

  private void settings(int number, String line) {
    try {
      Map<String, String> given = FenceEntry.options(line.substring(OPTIONS.length()));
      Optional<NodeName> node = Optional.ofNullable(given.remove("node")).map(NodeName::new);
      var unused = FenceOptions.DEFAULTS.with(given);
      settings.computeIfAbsent(node, first -> new HashMap<>()).putAll(given);
    } catch (InvalidInput bad) {
      problems.add(
          new FenceConfig.Problem(
              number,
              Message.of(
                  "fence.line-ignored", "{cause}; the line is ignored", ErrorText.message(bad))));
    }
  }

  /** The settings as they are written for a node, or for the cluster. */
  Map<String, String> settings(Optional<NodeName> node) {
    return settings.getOrDefault(node, Map.of());
  }

  /** The second word, read even where the rest of the line is broken. */
  private static @Nullable Name nameIn(String line) {
    String[] words = line.split("\\s+", 3);
    if (words.length < 2) {
      return null;
    }
    Matcher m = NAME.matcher(words[1]);
    if (!m.matches()) {
      return null;
    }
    OptionalInt priority =
        m.group(2) == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(m.group(2)));
    return new Name(m.group(1), priority);
  }

  private void device(@Nullable Name name, List<String> words) {
    if (name == null || words.size() < 3) {
      throw new InvalidInput(
          Message.of("fence.device-syntax", "expected 'device NAME AGENT key=\"value\" …'"));
    }
    String agent = words.get(2);
    if (!AgentRunner.AGENT.matcher(agent).matches()) {
      throw new InvalidInput(
          Message.of(
              "fence.invalid-agent",
              "'{agent}' is not a fence agent: use the program name, for example fence_ipmilan",
              Quoted.of(agent)));
    }
    NoProof.named(agent)
        .ifPresent(why -> {
          throw new InvalidInput(why.sentence(agent));
        });
    Device device = new Device(agent, options(words.subList(3, words.size())), name.priority());
    devicePriorities.put(name.text(), name.priority());
    if (devices.put(name.text(), device) != null) {
      throw new InvalidInput(Message.of("fence.defined-twice", "the device is already defined"));
    }
  }

  private void connect(int number, @Nullable Name name, List<String> words) {
    if (name == null) {
      throw new InvalidInput(
          Message.of("fence.connect-syntax", "expected 'connect NAME node=NODE plug=PLUG …'"));
    }
    Map<String, String> options = options(words.subList(2, words.size()));
    String node = options.remove("node");
    if (node == null) {
      throw new InvalidInput(
          Message.of(
              "fence.missing-node", "the connection has no node: use 'connect NAME node=NODE …'"));
    }
    Connection connection =
        new Connection(number, name.text(), new NodeName(node), options, name.priority());
    if (connections.stream().anyMatch(other -> samePlug(other, connection))) {
      throw new InvalidInput(
          Message.of("fence.plug-twice", "this plug is already connected to '{node}'", node));
    }
    connections.add(connection);
  }

  /** Most likely a typo that omits a second power supply, so it is not merely ignored. */
  private static boolean samePlug(Connection one, Connection other) {
    return one.node().equals(other.node()) && switchName(one).equals(switchName(other));
  }

  private static String switchName(Connection connection) {
    return new FenceEntry.Connection(connection.node(), connection.priority(), connection.options())
        .switchName(connection.device());
  }

  static Map<String, String> options(List<String> words) {
    Map<String, String> options = new LinkedHashMap<>();
    for (String word : words) {
      Matcher m = OPTION.matcher(word);
      if (!m.matches() || word.chars().anyMatch(Character::isISOControl)) {
        throw new InvalidInput(
            Message.of("fence.option-syntax", "an option is not of the form key=\"value\""));
      }
      if (options.put(m.group(1), m.group(2)) != null) {
        throw new InvalidInput(
            Message.of("fence.option-twice", "the option '{key}' is given twice", m.group(1)));
      }
    }
    return options;
  }

  /** Whether a line is one of the device's. */
  static boolean isOf(String line, String device) {
    Name name = line.strip().matches("(?:device|connect)\\s.*") ? nameIn(line.strip()) : null;
    return name != null && name.text().equals(device);
  }

  /** The devices as they are written. */
  List<FenceEntry> entries() {
    List<FenceEntry> entries = new ArrayList<>();
    devices.forEach((name, device) ->
        entries.add(
            new FenceEntry(
                name,
                device.priority(),
                device.agent(),
                device.options(),
                connections.stream()
                    .filter(connection -> connection.device().equals(name))
                    .map(connection ->
                        new FenceEntry.Connection(
                            connection.node(), connection.priority(), connection.options()))
                    .toList())));
    return entries;
  }

  FenceConfig result(Predicate<NodeName> known) {
    Map<SwitchTarget, List<Connection>> byTarget = new LinkedHashMap<>();
    for (Connection connection : connections) {
      if (devices.containsKey(connection.device())) {
        FenceSwitch one = join(connection);
        SwitchTarget.falseOff(one).ifPresent(why -> refuse(connection, why));
        if (!known.test(connection.node()) && SwitchTarget.of(one).isOutlet()) {
          refuseUnknownNode(connection);
        }
        byTarget.computeIfAbsent(SwitchTarget.of(one), first -> new ArrayList<>()).add(connection);
      } else if (disabled.add(connection.device())) {
        problems.add(
            new FenceConfig.Problem(
                connection.line(),
                Message.of(
                    "fence.undefined", "device '{device}' is not defined", connection.device())));
      }
    }
    byTarget.values().forEach(this::refuseShared);
    Map<NodeName, List<FenceSwitch>> usable = new TreeMap<>();
    for (Connection connection : connections) {
      if (wholeLevelUsable(connection)) {
        usable.computeIfAbsent(connection.node(), node -> new ArrayList<>()).add(join(connection));
      }
    }
    FenceOptions cluster = FenceOptions.DEFAULTS.with(settings(Optional.empty()));
    Map<NodeName, FenceOptions> ofNodes = new TreeMap<>();
    settings.forEach((node, own) -> node.ifPresent(name -> ofNodes.put(name, cluster.with(own))));
    return new FenceConfig(usable, problems, cluster, ofNodes);
  }

  /**
   * One outlet or BMC may be a node's fallback by another protocol. It cannot power two nodes, or
   * be both power supplies of one; which of the lines is wrong is unknown.
   */
  private void refuseShared(List<Connection> sameTarget) {
    for (Connection one : sameTarget) {
      sameTarget.stream()
          .filter(other -> other.line() != one.line())
          .filter(other -> !other.node().equals(one.node()) || priority(other) == priority(one))
          .findFirst()
          .ifPresent(other ->
              refuse(
                  one,
                  Message.of(
                      "fence.shared-outlet",
                      "'{one}' is the same outlet or BMC as '{other}' of node '{node}': correct the address or the plug",
                      Quoted.of(switchName(one)),
                      Quoted.of(switchName(other)),
                      other.node())));
    }
  }

  private void refuseUnknownNode(Connection connection) {
    withoutNode.add(new Name(connection.device(), connection.priority()));
    problems.add(
        new FenceConfig.Problem(
            connection.line(),
            Message.of(
                "fence.unknown-node",
                "node '{node}' does not exist: correct or remove the line; all outlets with this priority are disabled",
                connection.node())));
  }

  private void refuse(Connection connection, Message why) {
    broken.add(connection);
    problems.add(new FenceConfig.Problem(connection.line(), why, disabledFor(connection.node())));
  }

  private boolean wholeLevelUsable(Connection connection) {
    int priority = priority(connection);
    List<Connection> bad =
        Stream.concat(
                broken.stream(),
                connections.stream().filter(one -> disabled.contains(one.device())))
            .filter(one -> one.node().equals(connection.node()))
            .toList();
    if (bad.stream().anyMatch(one -> one.device().isEmpty() || priority(one) == priority)) {
      return false;
    }
    // A line whose node or priority is unknown may be the other power supply of an outlet.
    boolean mayLackASupply =
        Stream.concat(
                withoutNode.stream(),
                bad.stream().map(one -> new Name(one.device(), one.priority())))
            .anyMatch(name -> knownPriority(name).orElse(priority) == priority);
    return !mayLackASupply || !hasOutlet(connection.node(), priority);
  }

  private boolean hasOutlet(NodeName node, int priority) {
    return connections.stream()
        .filter(one -> one.node().equals(node) && priority(one) == priority)
        .anyMatch(one -> SwitchTarget.of(join(one)).isOutlet());
  }

  private int priority(Connection connection) {
    return knownPriority(new Name(connection.device(), connection.priority()))
        .orElse(FenceEntry.PRIORITY_DEFAULT);
  }

  /** Empty if the connection names neither a priority nor a device that has a line. */
  private OptionalInt knownPriority(Name connection) {
    OptionalInt ofDevice = devicePriorities.get(connection.text());
    return connection.priority().isPresent() || ofDevice == null
        ? connection.priority()
        : OptionalInt.of(ofDevice.orElse(FenceEntry.PRIORITY_DEFAULT));
  }

  private FenceSwitch join(Connection connection) {
    Device device = Objects.requireNonNull(devices.get(connection.device()));
    Map<String, String> options = new LinkedHashMap<>(device.options());
    options.putAll(connection.options());
    return new FenceSwitch(switchName(connection), device.agent(), options, priority(connection));
  }
}
