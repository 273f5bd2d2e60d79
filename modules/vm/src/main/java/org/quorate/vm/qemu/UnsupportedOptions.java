package org.quorate.vm.qemu;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.quorate.guest.config.Net;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.Throttle;
import org.quorate.vm.config.VmOption;

/**
 * Configuration settings that are stored but not implemented. Those that change the guest's
 * hardware or isolation prevent the start; the others cause a warning, so that nobody relies on
 * them. Reported when a guest starts and when an option is set.
 */
public final class UnsupportedOptions {
  /** Options without any effect; only a false value causes no warning. */
  private static final Set<String> IDLE = Set.of("autostart");

  /** Options that have an effect only together with another one. */
  private static final Map<String, String> NEEDS =
      Map.of("keephugepages", "hugepages", "spice_enhancements", "vga");

  /** Options that a guest reads from its cloud-init drive. */
  private static final Set<String> CLOUD_INIT =
      Set.of(
          "cicustom",
          "cipassword",
          "citype",
          "ciupgrade",
          "ciuser",
          "ipconfig",
          "nameserver",
          "searchdomain",
          "sshkeys");

  /** The implemented properties of each option, the default key first. */
  private static final Map<String, List<String>> PARTS =
      Map.ofEntries(
          // A guest has no backups and clones here that could be frozen or trimmed.
          entry(
              "agent",
              List.of("enabled", "type", "freeze-fs", "freeze-fs-on-backup", "guest-fsfreeze")),
          entry(
              "smbios1",
              List.of(
                  "uuid",
                  "base64",
                  "manufacturer",
                  "product",
                  "version",
                  "serial",
                  "sku",
                  "family")));

  private static final List<String> DRIVE =
      List.of(
          "file",
          "volume",
          "media",
          "size",
          "format",
          "cache",
          "aio",
          "discard",
          "detect_zeroes",
          "ro",
          "serial",
          "snapshot",
          "werror",
          "rerror",
          // These affect only backups, replication and migration, not the guest.
          "backup",
          "replicate",
          "shared");

  private static final List<String> CARD =
      List.of(
          "model",
          "macaddr",
          "bridge",
          "mtu",
          "link_down",
          "tag",
          "trunks",
          "queues",
          "rate",
          "firewall");

  private UnsupportedOptions() {}

  /**
   * Refuses unsupported settings that cannot be ignored.
   *
   * @return the warnings of all options
   */
  static List<String> check(SortedMap<String, String> values) {
    List<String> warnings = new ArrayList<>();
    for (String key : values.keySet()) {
      refusal(key, values)
          .ifPresent(why -> {
            throw new InvalidInput(why);
          });
      warnings.addAll(warnings(key, values).stream().map(Message::text).toList());
    }
    return warnings;
  }

  /**
   * Why a VM with this option does not start; empty when nothing keeps it.
   *
   * @param values all options of the VM, this one included
   */
  public static Optional<Message> refusal(String key, SortedMap<String, String> values) {
    String value = values.getOrDefault(key, "");
    return switch (key) {
      case "arch" ->
          value.equals("x86_64")
              ? Optional.empty()
              : Optional.of(
                  Message.of(
                      "option.arch",
                      "arch '{value}': only the host's architecture is supported: use 'x86_64'",
                      Quoted.of(value)));
      default -> Drive.of(key, value).flatMap(UnsupportedOptions::refusal);
    };
  }

  private static Optional<Message> refusal(Drive drive) {
    PropertyString p = drive.properties();
    String cache = p.get("cache").orElse("none");
    boolean cached = !cache.equals("none") && !cache.equals("directsync");
    if (cached && !drive.cdrom() && p.get("aio").filter("native"::equals).isPresent()) {
      return Optional.of(
          Message.of(
              "drive.aio-native",
              "{key}: aio=native is incompatible with cache={cache}: use cache=none, or another aio mode",
              drive.key(),
              cache));
    }
    return Optional.empty();
  }

  /**
   * One sentence for each property of this option that has no effect.
   *
   * @param values all options of the VM, this one included
   */
  public static List<Message> warnings(String key, SortedMap<String, String> values) {
    String value = values.getOrDefault(key, "");
    String option = VmOption.of(key).map(VmOption::name).orElse(key);
    if (IDLE.contains(option)) {
      return Flag.isOff(value)
          ? List.of()
          : List.of(
              Message.of("guest-file.option-ignored", "option '{key}' has no effect yet", key));
    }
    Optional<Message> idleWithout = without(option, key, values);
    if (idleWithout.isPresent()) {
      return List.of(idleWithout.get());
    }
    if (CLOUD_INIT.contains(option)) {
      boolean read =
          Drive.seen(values).stream()
              .anyMatch(drive ->
                  drive.isSeed() || drive.newDisk().filter(Drive.NewDisk::seed).isPresent());
      return read
          ? List.of()
          : List.of(
              Message.of(
                  "guest-file.needs-cloud-init",
                  "option '{key}' has no effect without a cloud-init drive: add one with --ide2 STORAGE:cloudinit",
                  key));
    }
    Optional<Drive> drive = Drive.of(key, value);
    if (drive.isPresent()) {
      if (!drive.get().bus().isVisibleToGuest()) {
        return List.of();
      }
      return idleParts(key, drive.get().properties(), parts(drive.get(), values));
    }
    if (option.equals("net")) {
      PropertyString card = PropertyString.parse(value, "model");
      List<String> parts = new ArrayList<>(CARD);
      card.asMap().keySet().stream().filter(UnsupportedOptions::isModel).forEach(parts::add);
      List<Message> idle = new ArrayList<>(idleParts(key, card, parts));
      if (FilteredPorts.lacksBridge(key, value)) {
        idle.add(
            Message.of(
                "guest-file.firewall-needs-bridge",
                "{key}: 'firewall' has no effect without a bridge",
                key));
      }
      return idle;
    }
    List<String> parts = PARTS.get(option);
    return parts == null
        ? List.of()
        : idleParts(key, PropertyString.parse(value, parts.getFirst()), parts);
  }

  /** What an option lacks to have an effect. */
  private static Optional<Message> without(
      String option, String key, SortedMap<String, String> values) {
    String needed = NEEDS.getOrDefault(option, "");
    boolean numaNode = key.matches("numa[0-9]");
    boolean idle =
        switch (needed) {
          case "hugepages" ->
              !Flag.isOff(values.getOrDefault(key, "")) && !values.containsKey(needed);
          case "vga" -> !values.getOrDefault(needed, "").contains("qxl");
          default -> numaNode && Flag.isOff(values.getOrDefault("numa", "0"));
        };
    String remedy = numaNode ? "numa: 1" : needed.equals("vga") ? "vga: qxl" : needed;
    return idle
        ? Optional.of(
            Message.of(
                "guest-file.needs-option",
                "option '{key}' has no effect without {other}",
                key,
                remedy))
        : Optional.empty();
  }

  private static List<String> parts(Drive drive, SortedMap<String, String> values) {
    List<String> parts = new ArrayList<>(DRIVE);
    boolean single = values.getOrDefault("scsihw", "lsi").equals("virtio-scsi-single");
    boolean virtio = drive.bus() == Drive.Bus.VIRTIO;
    if (virtio || single && drive.bus() == Drive.Bus.SCSI) {
      parts.add("iothread");
    }
    if (!virtio) {
      parts.addAll(List.of("ssd", "wwn"));
    }
    if (drive.bus() == Drive.Bus.SCSI) {
      parts.addAll(List.of("vendor", "product"));
      if (drive.device().isPresent()) {
        parts.add("scsiblock");
      }
      if (values.getOrDefault("scsihw", "lsi").startsWith("virtio-scsi")) {
        parts.add("queues");
      }
    } else if (drive.bus() == Drive.Bus.IDE) {
      parts.add("model");
    }
    return parts;
  }

  /** A NIC's MAC address is stored under the name of its model. */
  private static boolean isModel(String part) {
    return Net.MODELS.contains(part);
  }

  private static List<Message> idleParts(String key, PropertyString given, List<String> parts) {
    return given.asMap().entrySet().stream()
        .filter(part -> !parts.contains(part.getKey()) && !Throttle.isLimit(part.getKey()))
        .filter(part -> !Flag.isOff(part.getValue()))
        .map(part ->
            Message.of(
                "guest-file.property-ignored",
                "{key}: '{property}' has no effect yet",
                key,
                part.getKey()))
        .toList();
  }
}
