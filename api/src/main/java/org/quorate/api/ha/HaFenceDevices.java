package org.quorate.api.ha;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.disclosure.OptionView;
import org.quorate.api.disclosure.Redaction;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceEntry;
import org.quorate.fencing.agent.FenceFile;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.ha.files.HaFiles;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;

/** {@code ha/fence.cfg} as administrators read and change it, and whether the devices answer. */
final class HaFenceDevices {
  /** Where passwords lie that were given here; below {@code priv}, which only root can read. */
  private static final String SECRETS = "fence/";

  private static final String PASSWORD_FILE = "password_file";

  /** An agent that takes longer is of no use when a node is lost. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final HaResources resources;
  private final AgentRunner agents;

  HaFenceDevices(HaResources resources, AgentRunner agents) {
    this.resources = resources;
    this.agents = agents;
  }

  /**
   * What is to be changed of a device; null = it stays.
   *
   * @param options as the file has them; secrets that are not among them stay
   * @param nodes "node1", or "node1/3" on plug 3
   */
  record Wish(
      @Nullable String agent,
      @Nullable String ip,
      @Nullable String username,
      @Nullable Secret password,
      @Nullable String options,
      @Nullable List<String> nodes) {}

  List<Map<String, Object>> list(Call call) throws IOException {
    String text = resources.files().tree().read(HaFiles.FENCE).orElse("");
    FenceConfig config = FenceConfig.parse(text);
    return new FenceFile(text).entries().stream().map(entry -> row(call, entry, config)).toList();
  }

  private static Map<String, Object> row(Call call, FenceEntry entry, FenceConfig config) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("device", entry.name());
    row.put("agent", entry.agent());
    Map<String, String> others = OptionView.FENCE_DEVICE.shown(call, entry.options());
    others.keySet().removeIf(key -> key.equals(PASSWORD_FILE) || FenceEntry.isSecret(key));
    for (String key : List.of("ip", "username")) {
      Optional.ofNullable(others.remove(key)).ifPresent(value -> row.put(key, value));
    }
    row.put("options", FenceEntry.words(others));
    row.put("nodes", entry.connections().stream().map(FenceEntry.Connection::place).toList());
    boolean used =
        entry.connections().stream()
            .allMatch(
                connection ->
                    config.of(connection.node()).stream().anyMatch(each -> isOf(each, entry)));
    if (entry.connections().isEmpty()) {
      row.put("problem", "it switches no node");
    } else if (!used) {
      row.put("problem", "a bad line of ha/fence.cfg keeps it from being used");
    }
    return row;
  }

  private static boolean isOf(FenceSwitch one, FenceEntry entry) {
    return one.name().equals(entry.name()) || one.name().startsWith(entry.name() + "/");
  }

  void add(String name, Wish wish) {
    resources
        .edits()
        .fence(
            file -> {
              if (find(file, name).isPresent()) {
                throw ApiException.parameter("device", "'" + name + "' exists already");
              }
              return with(
                  file, new FenceEntry(name, OptionalInt.empty(), "", Map.of(), List.of()), wish);
            });
  }

  void change(String name, Wish wish) {
    resources.edits().fence(file -> with(file, existing(file, name), wish));
  }

  private static String toStore(FenceEntry entry, String key, String sent) {
    return OptionView.FENCE_DEVICE.toStore(
        key, sent, Optional.ofNullable(entry.options().get(key)));
  }

  private FenceFile with(FenceFile file, FenceEntry entry, Wish wish) throws IOException {
    Map<String, String> options = new LinkedHashMap<>(entry.options());
    String others = wish.options();
    if (others != null) {
      options
          .keySet()
          .removeIf(
              key ->
                  !FenceEntry.isSecret(key)
                      && !Redaction.isSecretName(key)
                      && !Set.of("ip", "username").contains(key));
      read("options", () -> FenceEntry.options(others))
          .forEach((key, value) -> options.put(key, toStore(entry, key, value)));
    }
    String ip = wish.ip();
    put(options, "ip", ip == null ? null : toStore(entry, "ip", ip));
    put(options, "username", wish.username());
    if (wish.password() != null) {
      options.keySet().removeAll(Set.of("password", "passwd"));
      options.put(PASSWORD_FILE, SECRETS + entry.name());
    }
    String agent = wish.agent();
    List<String> nodes = wish.nodes();
    FenceEntry wanted =
        new FenceEntry(
            entry.name(),
            entry.priority(),
            agent == null ? entry.agent() : agent,
            options,
            nodes == null ? entry.connections() : connections(entry, nodes));
    FenceFile after = read("options", () -> file.with(wanted));
    Secret password = wish.password();
    if (password != null) {
      resources.files().tree().directories("priv/fence");
      resources.files().tree().write("priv/" + SECRETS + entry.name(), password.reveal() + "\n");
    }
    return after;
  }

  private static void put(Map<String, String> options, String key, @Nullable String value) {
    if (value != null && value.isEmpty()) {
      options.remove(key);
    } else if (value != null) {
      options.put(key, value);
    }
  }

  /** What was written about a connection that stays is kept. */
  private List<FenceEntry.Connection> connections(FenceEntry entry, List<String> places) {
    List<FenceEntry.Connection> connections = new ArrayList<>();
    for (String place : new LinkedHashSet<>(places)) {
      FenceEntry.Connection wanted = read("nodes", () -> FenceEntry.Connection.at(place));
      resources.refuseUnknown(wanted.node(), "nodes");
      connections.add(
          entry.connections().stream()
              .filter(known -> known.place().equals(place))
              .findFirst()
              .orElse(wanted));
    }
    return connections;
  }

  @FunctionalInterface
  private interface Reading<T> {
    T get();
  }

  private static <T> T read(String parameter, Reading<T> reading) {
    try {
      return reading.get();
    } catch (InvalidInput bad) {
      throw ApiException.parameter(parameter, String.valueOf(bad.getMessage()));
    }
  }

  void remove(String name) {
    resources
        .edits()
        .fence(
            file -> {
              FenceEntry entry = existing(file, name);
              if ((SECRETS + name).equals(entry.options().get(PASSWORD_FILE))) {
                resources.files().tree().remove("priv/" + SECRETS + name);
              }
              return file.without(name);
            });
  }

  private static Optional<FenceEntry> find(FenceFile file, String name) {
    return file.entries().stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  private static FenceEntry existing(FenceFile file, String name) {
    return find(file, name)
        .orElseThrow(() -> ApiException.failed("there is no fence device '" + name + "'"));
  }

  /** Asks the device how each of its nodes is, from this node; switches nothing. */
  List<Map<String, Object>> test(String name) throws IOException {
    FenceConfig config = resources.files().fence();
    FenceEntry entry =
        existing(new FenceFile(resources.files().tree().read(HaFiles.FENCE).orElse("")), name);
    Map<NodeName, CompletableFuture<AgentResult>> asked = new LinkedHashMap<>();
    for (FenceEntry.Connection connection : entry.connections()) {
      config.of(connection.node()).stream()
          .filter(each -> isOf(each, entry))
          .forEach(
              each -> {
                CompletableFuture<AgentResult> answer = new CompletableFuture<>();
                agents.start(each, FenceAction.STATUS, PATIENCE, answer::complete);
                asked.put(connection.node(), answer);
              });
    }
    List<Map<String, Object>> rows = new ArrayList<>();
    asked.forEach(
        (node, answer) -> {
          AgentResult result = answer.join();
          rows.add(
              Map.of(
                  "node",
                  node.value(),
                  "power",
                  switch (result.said()) {
                    case ON -> "on";
                    case OFF -> "off";
                    case UNKNOWN -> "unknown";
                  },
                  "detail",
                  result.detail()));
        });
    return rows;
  }
}
