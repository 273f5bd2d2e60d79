package org.quorate.ha.manage.fence;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceEntry;
import org.quorate.fencing.agent.FenceFile;
import org.quorate.fencing.agent.FenceOptions;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.agent.SecretOption;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.fence.FenceSwitchRow.FenceSettings;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.io.ErrorText;

/** Lets administrators read and edit {@code ha/fence.cfg}, and test whether the devices respond. */
public final class HaFenceDevices {
  /** The directory for secrets entered here; below {@code priv}, which only root can read. */
  private static final String SECRETS = "fence/";

  private final HaResources resources;
  private final FenceDeviceReports reports;
  private final Masking masking;

  /** How credentials in a device's options are hidden from clients. */
  public interface Masking {
    /** Whether the name of an option suggests a credential. */
    boolean isSecretName(String name);

    /**
     * The value to store when a client sends one that may contain a mask.
     *
     * @throws Refused if a masked value was changed
     */
    String toStore(String key, String sent, Optional<String> stored);
  }

  public HaFenceDevices(HaResources resources, FenceControl control, Masking masking) {
    this.masking = masking;
    this.resources = resources;
    this.reports = new FenceDeviceReports(control);
  }

  /**
   * The changes to a device; null = unchanged.
   *
   * @param options in the file's format; secrets that are not listed are kept
   * @param nodes "node1", or "node1/3" on plug 3
   * @param priority of all its connections
   */
  public record Update(
      @Nullable String agent,
      @Nullable String ip,
      @Nullable String username,
      @Nullable Secret password,
      @Nullable String options,
      @Nullable List<String> nodes,
      @Nullable Integer priority) {}

  /**
   * @param shown returns a modifiable copy of the options that the caller may see
   */
  public List<FenceDeviceRow> list(UnaryOperator<Map<String, String>> shown) throws IOException {
    String text = resources.files().tree().read(HaFiles.FENCE).orElse("");
    FenceStates states = FenceStates.read(resources.files());
    return new FenceFile(text).entries().stream().map(entry -> row(shown, entry, states)).toList();
  }

  private static FenceDeviceRow row(
      UnaryOperator<Map<String, String>> shown, FenceEntry entry, FenceStates states) {
    FenceConfig config = states.config();

    Map<String, String> others = shown.apply(entry.options());
    others.keySet().removeIf(FenceEntry::isSecret);
    String ip = others.remove("ip");
    String username = others.remove("username");
    List<Integer> priorities =
        entry.connections().stream()
            .map(connection ->
                connection.priority().orElse(entry.priority().orElse(FenceEntry.PRIORITY_DEFAULT)))
            .distinct()
            .toList();

    boolean used =
        entry.connections().stream()
            .allMatch(connection ->
                config.of(connection.node()).stream().anyMatch(each -> isOf(each, entry)));
    Message problem =
        entry.connections().isEmpty()
            ? Message.of("fence.not-connected", "it is not connected to any node")
            : used
                ? null
                : Message.of(
                    "fence.invalid-line", "it is disabled by an invalid line in ha/fence.cfg");
    return new FenceDeviceRow(
        entry.name(),
        entry.agent(),
        ip,
        username,
        FenceEntry.words(others),
        entry.connections().stream().map(FenceEntry.Connection::place).toList(),
        priorities.size() == 1 ? priorities.getFirst() : null,
        problem,
        entry.connections().stream()
            .map(FenceEntry.Connection::node)
            .distinct()
            .flatMap(node -> states.of(node).stream())
            .filter(one -> isOf(one.device(), entry))
            .flatMap(one -> one.warning().stream())
            .toList());
  }

  private static boolean isOf(FenceSwitch one, FenceEntry entry) {
    return one.deviceName().equals(entry.name());
  }

  public void add(String name, Update update) {
    resources
        .edits()
        .fence(file -> {
          if (find(file, name).isPresent()) {
            throw Refused.parameter(
                "device", Message.of("fence.exists", "'{name}' already exists", name));
          }
          return with(
              file, new FenceEntry(name, OptionalInt.empty(), "", Map.of(), List.of()), update);
        });
  }

  public void change(String name, Update update) {
    resources.edits().fence(file -> with(file, existing(file, name), update));
  }

  private String toStore(FenceEntry entry, String key, String sent) {
    return masking.toStore(key, sent, Optional.ofNullable(entry.options().get(key)));
  }

  private FenceFile with(FenceFile file, FenceEntry entry, Update update) throws IOException {
    Map<String, String> options = new LinkedHashMap<>(entry.options());
    Map<SecretOption, Secret> secrets = new EnumMap<>(SecretOption.class);
    String others = update.options();
    if (others != null) {
      options
          .keySet()
          .removeIf(key ->
              !FenceEntry.isSecret(key)
                  && !masking.isSecretName(key)
                  && !Set.of("ip", "username").contains(key));
      read("options", () -> FenceEntry.options(others))
          .forEach((key, sent) -> {
            String value = toStore(entry, key, sent);
            Optional<SecretOption> secret = SecretOption.of(key);
            secret.ifPresent(replaced -> replaced.removeFrom(options));
            if (secret.isPresent() && secret.get().isValue(key)) {
              secrets.put(secret.get(), Secret.of(value));
            } else {
              options.put(key, value);
            }
          });
    }
    String ip = update.ip();
    put(options, "ip", ip == null ? null : toStore(entry, "ip", ip));
    put(options, "username", update.username());
    Secret password = update.password();
    if (password != null) {
      secrets.put(SecretOption.PASSWORD, password);
    }
    for (SecretOption secret : secrets.keySet()) {
      secret.removeFrom(options);
      options.put(secret.fileKey(), secretFile(entry.name(), secret));
    }
    String agent = update.agent();
    List<String> nodes = update.nodes();
    FenceEntry wanted =
        new FenceEntry(
            entry.name(),
            entry.priority(),
            agent == null ? entry.agent() : agent,
            options,
            nodes == null ? entry.connections() : connections(entry, nodes));
    Integer priority = update.priority();
    FenceFile after =
        read("options", () -> file.with(priority == null ? wanted : wanted.withPriority(priority)));
    for (Map.Entry<SecretOption, Secret> secret : secrets.entrySet()) {
      String path = "priv/" + secretFile(entry.name(), secret.getKey());
      resources.files().tree().directories("priv/fence");
      resources.files().tree().write(path, secret.getValue().reveal() + "\n");
    }
    return after;
  }

  /** Relative to {@code priv}; no device has an {@code @} in its name. */
  private static String secretFile(String device, SecretOption secret) {
    return SECRETS + device + (secret == SecretOption.PASSWORD ? "" : "@" + secret.key());
  }

  private static void put(Map<String, String> options, String key, @Nullable String value) {
    if (value == null) {
      return;
    }
    options
        .keySet()
        .removeIf(other -> !other.equals(key) && FenceEntry.canonicalName(other).equals(key));
    if (value.isEmpty()) {
      options.remove(key);
    } else {
      options.put(key, value);
    }
  }

  /** Keeps the existing settings of a connection that remains. */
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
      throw Refused.parameter(parameter, ErrorText.message(bad));
    }
  }

  public void remove(String name) {
    resources
        .edits()
        .fence(file -> {
          FenceEntry entry = existing(file, name);
          for (SecretOption secret : SecretOption.values()) {
            String own = secretFile(name, secret);
            if (secret.file(entry.options()).filter(own::equals).isPresent()) {
              resources.files().tree().remove("priv/" + own);
            }
          }
          return file.without(name);
        });
  }

  private static Optional<FenceEntry> find(FenceFile file, String name) {
    return file.entries().stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  private static FenceEntry existing(FenceFile file, String name) {
    return find(file, name).orElseThrow(() -> ObjectKind.FENCE_DEVICE.missing(name));
  }

  /** Checks the device for each of its nodes, from this node; switches nothing. */
  public List<FenceSwitchReading> test(String name) throws IOException {
    FenceConfig config = resources.files().fence();
    FenceEntry entry =
        existing(new FenceFile(resources.files().tree().read(HaFiles.FENCE).orElse("")), name);
    List<FenceSwitchReading> rows = new ArrayList<>();
    try {
      for (NodeName node :
          entry.connections().stream().map(FenceEntry.Connection::node).distinct().toList()) {
        for (FenceSwitch one : config.of(node)) {
          if (isOf(one, entry)) {
            rows.add(reports.test(node, one));
          }
        }
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new Refused(
          Message.of(
              "fence.test-interrupted", "the test of fence device '{name}' was interrupted", name));
    }
    return rows;
  }

  /** Changes the given settings of a node or of the cluster, and returns the effective ones. */
  public FenceSettings options(Optional<NodeName> node, Map<String, String> changes)
      throws IOException {
    node.ifPresent(name -> resources.refuseUnknown(name, "node"));
    if (!changes.isEmpty()) {
      resources
          .edits()
          .fence(file -> read(FenceOptions.DELAY, () -> file.withOptions(node, changes)));
    }
    FenceConfig config = resources.files().fence();
    return FenceSettings.of(node.map(config::optionsOf).orElse(config.options()));
  }
}
