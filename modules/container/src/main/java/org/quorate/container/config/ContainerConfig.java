package org.quorate.container.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.guest.config.ConfigFile;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.config.RawLine;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.config.LineNotice;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;

/**
 * A container's configuration file, {@code nodes/N/lxc/ID.conf}. What was not changed is written
 * back byte for byte. Immutable.
 *
 * <p>The accessors of plain options return the default for an invalid value, so they are safe to
 * write into other files. Those of structured options throw {@link InvalidInput}. {@link
 * #invalidOptions()} names both.
 */
public final class ContainerConfig implements EditableConfig<ContainerConfig> {
  private static final String MAIN = "";
  private static final String UNUSED = "unused";
  private static final String DEFAULT_MIB = "512";

  private final ConfigFile file;

  private ContainerConfig(ConfigFile file) {
    this.file = file;
  }

  /** Reads any bytes; what cannot be read is in {@link #problems()}. */
  public static ContainerConfig parse(byte[] bytes) {
    return parse(FileText.of(bytes));
  }

  public static ContainerConfig parse(String text) {
    return parse(text.getBytes(StandardCharsets.UTF_8));
  }

  public static ContainerConfig parse(FileText file) {
    return new ContainerConfig(ConfigFile.parse(GuestType.CONTAINER, file));
  }

  public static ContainerConfig empty() {
    return parse(new byte[0]);
  }

  @Override
  public GuestType type() {
    return GuestType.CONTAINER;
  }

  @Override
  public ConfigFile file() {
    return file;
  }

  @Override
  public ContainerConfig edited(UnaryOperator<ConfigFile> change) {
    return new ContainerConfig(change.apply(file));
  }

  @Override
  public byte[] bytes() {
    return file.bytes();
  }

  /** The text for the file; equal to what was read when nothing changed. */
  @Override
  public String text() {
    return file.text();
  }

  @Override
  public String digest() {
    return file.digest();
  }

  /** Lines that were skipped, or read with a guess, when this was read. */
  public List<LineNotice> problems() {
    return file.problems();
  }

  @Override
  public Optional<String> get(String key) {
    return file.get(key);
  }

  /** The current options, without pending changes. */
  @Override
  public SortedMap<String, String> values() {
    return file.values();
  }

  @Override
  public ContainerConfig with(String key, String value) {
    return new ContainerConfig(file.with(key, value));
  }

  @Override
  public ContainerConfig without(String key) {
    return new ContainerConfig(file.without(key));
  }

  /** This configuration with exactly these current options; its notes are kept. */
  public ContainerConfig withValues(SortedMap<String, String> values) {
    return new ContainerConfig(file.withValues(values));
  }

  /** The notes; empty or ending with a newline. */
  public String description() {
    return file.description();
  }

  public ContainerConfig withDescription(String text) {
    return new ContainerConfig(file.withDescription(text));
  }

  /** The snapshots' names in the order of the file. */
  @Override
  public List<String> snapshots() {
    return file.snapshots();
  }

  @Override
  public Optional<SortedMap<String, String>> snapshot(String name) {
    return file.snapshot(name);
  }

  /** A snapshot's description; empty or ending with a newline. */
  public String snapshotDescription(String name) {
    return file.snapshotDescription(name);
  }

  public ContainerConfig withoutSnapshot(String name) {
    return new ContainerConfig(file.withoutSnapshot(name));
  }

  public PendingChanges pending() {
    return file.pending();
  }

  /** This configuration with exactly these pending changes. */
  public ContainerConfig withPending(PendingChanges pending) {
    return new ContainerConfig(file.withPending(pending));
  }

  /** The raw {@code lxc.*} lines, in the order of the file. */
  public List<RawLine> rawLines() {
    return file.rawLines(MAIN);
  }

  public ContainerConfig withRawLines(List<RawLine> lines) {
    return new ContainerConfig(file.withRawLines(MAIN, lines));
  }

  /** The raw lines in {@code [pve:pending]}: the variables of a pending {@code env}. */
  public List<RawLine> pendingRawLines() {
    return file.pendingRawLines();
  }

  public ContainerConfig withPendingRawLines(List<RawLine> lines) {
    return new ContainerConfig(file.withPendingRawLines(lines));
  }

  /** The variables of the option {@code env}, each as {@code NAME=value}. */
  public List<String> environment() {
    return variables(rawLines());
  }

  /** The variables that replace {@link #environment} at the next start; empty if none do. */
  public List<String> pendingEnvironment() {
    return variables(pendingRawLines());
  }

  public ContainerConfig withEnvironment(List<String> variables) {
    return variables.equals(environment())
        ? this
        : withRawLines(replacingVariables(rawLines(), variables));
  }

  public ContainerConfig withPendingEnvironment(List<String> variables) {
    return variables.equals(pendingEnvironment())
        ? this
        : withPendingRawLines(replacingVariables(pendingRawLines(), variables));
  }

  /** Sets an option where it is stored: {@code description} as notes, {@code env} as raw lines. */
  public ContainerConfig withOption(String key, String normalValue) {
    return switch (key) {
      case ContainerOption.DESCRIPTION -> without(key).withDescription(normalValue);
      case Environment.KEY -> without(key).withEnvironment(Environment.parse(normalValue));
      default -> normalValue.isEmpty() ? without(key) : with(key, normalValue);
    };
  }

  public ContainerConfig with(MountPoint mount) {
    return with(mount.key(), mount.toString());
  }

  /** The notes, options and raw lines, without pending changes and snapshots. */
  public ContainerConfig current() {
    return new ContainerConfig(file.mainPart());
  }

  /** A snapshot's notes, options and raw lines as a configuration of their own. */
  public Optional<ContainerConfig> atSnapshot(String name) {
    return snapshot(name)
        .map(values ->
            empty()
                .withDescription(snapshotDescription(name))
                .withValues(values)
                .withRawLines(snapshotRawLines(name)));
  }

  public List<RawLine> snapshotRawLines(String name) {
    return snapshots().contains(name) ? file.rawLines(name) : List.of();
  }

  /** This configuration with a snapshot, in place of one of the same name. */
  public ContainerConfig withSnapshot(
      String name, SortedMap<String, String> values, List<RawLine> rawLines, String description) {
    if (!name.matches("[A-Za-z][A-Za-z0-9_-]*")) {
      throw new InvalidInput(
          Message.of(
              "ct.snapshot.name",
              "a snapshot's name must begin with a letter, followed by letters, digits, '_' and '-'"));
    }
    return new ContainerConfig(
        file.withSnapshot(name, values, description).withRawLines(name, rawLines));
  }

  /** Sets one option of a snapshot and leaves the rest of its section as it is. */
  public ContainerConfig withSnapshotOption(String name, String key, String value) {
    return new ContainerConfig(file.withSnapshotOption(name, key, Optional.of(value)));
  }

  public ContainerConfig withoutSnapshotOption(String name, String key) {
    return new ContainerConfig(file.withSnapshotOption(name, key, Optional.empty()));
  }

  /** Whether the container and its volumes must not be removed. */
  public boolean isProtected() {
    return Flag.guards(get("protection"));
  }

  /** False when the option is absent. A typing error does not make a container privileged. */
  public boolean isUnprivileged() {
    return Flag.guards(get("unprivileged"));
  }

  /** Whether a boolean option is set and true. */
  public boolean isOn(String key) {
    return Flag.isOn(get(key).orElse(""));
  }

  /** The normal form of an option's value; empty if it is absent or invalid. */
  public Optional<String> valid(String key) {
    try {
      return get(key).map(value -> ContainerOption.normal(key, value));
    } catch (InvalidInput invalid) {
      return Optional.empty();
    }
  }

  /** Proxmox VE's default is {@code CT} and the ID. */
  public String hostname(VmId vmid) {
    return valid("hostname").orElse("CT" + vmid);
  }

  public String arch() {
    return valid("arch").orElse("amd64");
  }

  public Optional<String> osType() {
    return valid("ostype");
  }

  public long memoryBytes() {
    return Long.parseLong(valid("memory").orElse(DEFAULT_MIB)) << 20;
  }

  public long swapBytes() {
    return Long.parseLong(valid("swap").orElse(DEFAULT_MIB)) << 20;
  }

  /** The size of the cpuset; empty for all of the host's processors. */
  public OptionalInt cores() {
    return whole("cores");
  }

  /** Processors' worth of time; 0 is without limit. */
  public double cpuLimit() {
    return Double.parseDouble(valid("cpulimit").orElse("0"));
  }

  /** The weight; its default depends on the cgroup version. */
  public OptionalInt cpuUnits() {
    return whole("cpuunits");
  }

  public int ttys() {
    return whole("tty").orElse(2);
  }

  public boolean hasConsole() {
    return !Flag.isOff(get("console").orElse(""));
  }

  /** {@code tty}, {@code console} or {@code shell}. */
  public String consoleMode() {
    return valid("cmode").orElse("tty");
  }

  /** The command line of process 1; empty for {@code /sbin/init}. */
  public Optional<String> entrypoint() {
    return valid("entrypoint");
  }

  /** {@code host} or a zone's name. */
  public Optional<String> timezone() {
    return valid("timezone");
  }

  public List<String> nameServers() {
    return ContainerOption.words(get("nameserver").orElse("")).stream()
        .filter(ContainerOption::isNameServer)
        .toList();
  }

  public List<String> searchDomains() {
    return ContainerOption.words(get("searchdomain").orElse("")).stream()
        .filter(ContainerOption::isDnsName)
        .toList();
  }

  public Features features() {
    return get(Features.KEY).map(Features::parse).orElse(Features.NONE);
  }

  public IdMap idMap() {
    return IdMap.of(isUnprivileged(), rawLines());
  }

  public List<ContainerNet> nets() {
    return ContainerNet.in(values());
  }

  /**
   * This configuration with generated MAC addresses.
   *
   * @param replace also for the interfaces that have one, as in a clone
   */
  public ContainerConfig withMacs(Supplier<MacAddress> macs, boolean replace) {
    ContainerConfig changed = this;
    for (ContainerNet net : nets()) {
      if (replace || net.mac().isEmpty()) {
        changed = changed.with(net.key(), net.with(macs.get()).toString());
      }
    }
    return changed;
  }

  public List<Device> devices() {
    return Device.in(values());
  }

  public Optional<MountPoint> rootfs() {
    return mountPoint(MountPoint.ROOTFS);
  }

  /** The mount point {@code rootfs} or {@code mpN}; empty if it is not set, or for another key. */
  public Optional<MountPoint> mountPoint(String key) {
    return get(key).flatMap(value -> MountPoint.of(key, value));
  }

  /** The root and the other mount points, in mount order. */
  public List<MountPoint> mountPoints() {
    return MountPoint.in(values());
  }

  /** The volumes of {@code rootfs}, {@code mpN} and {@code unusedN} among these options, by key. */
  public static SortedMap<String, VolumeId> volumesIn(Map<String, String> values) {
    SortedMap<String, VolumeId> found = new TreeMap<>();
    values.forEach((key, value) -> {
      if (MountPoint.isKey(key) || isUnusedKey(key)) {
        MountPoint.volumeIn(value).ifPresent(volume -> found.put(key, volume));
      }
    });
    return found;
  }

  /** The volumes of the current mount points, by key. */
  public SortedMap<String, VolumeId> mountedVolumes() {
    SortedMap<String, VolumeId> found = volumesIn(values());
    found.keySet().removeIf(ContainerConfig::isUnusedKey);
    return found;
  }

  /** The volumes of {@code unusedN}, by key. */
  public SortedMap<String, VolumeId> unusedVolumes() {
    SortedMap<String, VolumeId> found = volumesIn(values());
    found.keySet().removeIf(MountPoint::isKey);
    return found;
  }

  /** The volumes that any snapshot references. */
  public SortedSet<VolumeId> snapshotVolumes() {
    SortedSet<VolumeId> found = new TreeSet<>();
    snapshots().forEach(name -> found.addAll(volumesIn(snapshot(name).orElseThrow()).values()));
    return found;
  }

  /** Every referenced volume: mounted, unused, pending and in snapshots. */
  public SortedSet<VolumeId> volumes() {
    SortedSet<VolumeId> found = snapshotVolumes();
    found.addAll(volumesIn(values()).values());
    found.addAll(volumesIn(pending().values()).values());
    return found;
  }

  public static boolean isUnusedKey(String key) {
    return key.matches(UNUSED + "[0-9]{1,3}");
  }

  /** Adds the volume as the first free {@code unusedN}, unless a current option references it. */
  public ContainerConfig withUnused(VolumeId volume) {
    if (volumesIn(values()).values().stream().anyMatch(volume::isSameAs)) {
      return this;
    }
    String key =
        IntStream.range(0, ContainerOption.require(UNUSED + 0).family())
            .mapToObj(index -> UNUSED + index)
            .filter(free -> get(free).isEmpty())
            .findFirst()
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "ct.volume.unused-limit",
                        "cannot keep '{volume}' as an unused volume: all entries are taken. Remove unused volumes first.",
                        volume)));
    return with(key, volume.toString());
  }

  /** One message for each known current option whose value cannot be used, and for the ID map. */
  public List<Message> invalidOptions() {
    List<Message> messages = new ArrayList<>();
    for (var option : values().entrySet()) {
      try {
        read(option.getKey(), option.getValue());
      } catch (InvalidInput invalid) {
        Message message = ErrorText.message(invalid);
        messages.add(
            message.text().contains(option.getKey()) ? message : message.about(option.getKey()));
      }
    }
    try {
      idMap();
    } catch (InvalidInput invalid) {
      messages.add(ErrorText.message(invalid));
    }
    return messages;
  }

  /** Unlike a new value, a stored one may have unknown properties. */
  private static void read(String key, String value) {
    if (MountPoint.isKey(key)) {
      MountPoint.parse(key, value);
    } else if (ContainerNet.isKey(key)) {
      ContainerNet.parse(key, value);
    } else if (Device.isKey(key)) {
      Device.parse(key, value);
    } else if (key.equals(Features.KEY)) {
      Features.parse(value);
    } else if (ContainerOption.of(key).isPresent()) {
      ContainerOption.normal(key, value);
    }
  }

  private OptionalInt whole(String key) {
    return valid(key).stream().mapToInt(Integer::parseInt).findFirst();
  }

  private static List<String> variables(List<RawLine> lines) {
    return lines.stream()
        .filter(line -> line.key().equals(Environment.RAW_KEY))
        .map(RawLine::value)
        .filter(Environment::isVariable)
        .toList();
  }

  private static List<RawLine> replacingVariables(List<RawLine> lines, List<String> variables) {
    return Stream.concat(
            lines.stream().filter(line -> !line.key().equals(Environment.RAW_KEY)),
            variables.stream().map(variable -> new RawLine(Environment.RAW_KEY, variable)))
        .toList();
  }

  @Override
  public String toString() {
    return text();
  }
}
