package org.quorate.backup.vm;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.PropertyString;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.vma.VmaDevice;
import org.quorate.storage.vma.VmaReader;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;

/**
 * The configuration in a VMA archive. A line {@code #qmdump#map:OPTION:DEVICE:STORAGE:FORMAT:} for
 * each disk assigns a device of the archive to an option.
 *
 * @param config without these lines
 * @param disks the devices to restore, by option
 * @param skipped why drives were removed from the configuration
 */
record VmaConfig(VmConfig config, Map<String, VmaDevice> disks, List<String> skipped) {
  private static final String HINT = "#qmdump#";
  private static final String COPY_SUFFIX = "-backup";
  private static final Pattern MAP =
      Pattern.compile("#qmdump#map:([^:]+):([^:]+):([^:]*):([^:]*):?");
  private static final Pattern DEVICE = Pattern.compile("drive-([a-z]+[0-9]+)(?:-backup)?");

  /** For a disk that was on no storage, such as a device of the host. Every node has it. */
  private static final String DEFAULT_STORAGE = "local";

  /** One line; the storage and the format may be empty. */
  private record Hint(VmaDevice device, String storage, String format) {}

  /** The sizes of the volumes, by option. */
  Map<String, DiskSize> sizes() {
    Map<String, DiskSize> sizes = new HashMap<>();
    disks.forEach((key, device) -> sizes.put(key, DiskSize.inSectors(Math.max(1, device.bytes()))));
    return sizes;
  }

  /** Logs the drives and devices that are not restored. */
  void warnOfOmissions(List<VmaDevice> devices, Progress progress) {
    skipped.forEach(progress::warn);
    for (VmaDevice device : devices) {
      if (!disks.containsValue(device)) {
        progress.warn(
            "'%s' in the backup is not restored: it is no disk of the archived configuration"
                .formatted(Quoted.of(device.name())));
      }
    }
  }

  /** The name of an option's device in an archive. */
  static String deviceName(String key) {
    return "drive-" + key + (key.startsWith("tpmstate") ? COPY_SUFFIX : "");
  }

  /**
   * The file to archive.
   *
   * @param disks by option
   * @param deviceName under which an option's disk is stored
   */
  static byte[] file(String config, Map<String, Volume> disks, UnaryOperator<String> deviceName) {
    // A line of the notes must not pass for a hint; the escape reads back as the same note.
    StringBuilder text = new StringBuilder(config.replaceAll("(?m)^" + HINT, "#qmdump%23"));
    disks.forEach((key, volume) ->
        text.append(
            "%smap:%s:%s:%s:%s:\n"
                .formatted(
                    HINT,
                    key,
                    deviceName.apply(key),
                    volume.id().storage(),
                    volume.format().word())));
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * @param archive its name, for messages
   * @throws InvalidInput if the hints contradict the devices or each other
   */
  static VmaConfig parse(String archive, byte[] file, List<VmaDevice> devices) {
    StringBuilder rest = new StringBuilder();
    Map<String, Hint> hints = new TreeMap<>();
    // ISO 8859-1 keeps the bytes of the other lines, whatever their encoding.
    for (String line : new String(file, StandardCharsets.ISO_8859_1).split("\n")) {
      if (line.startsWith(HINT + "map:")) {
        read(archive, line.strip(), devices, hints);
      } else if (!line.startsWith(HINT)) {
        rest.append(line).append('\n');
      }
    }
    VmConfig config = VmConfig.parse(rest.toString().getBytes(StandardCharsets.ISO_8859_1));
    for (VmaDevice device : devices) { // archives that vzdump did not write have no hints
      Matcher name = DEVICE.matcher(device.name());
      if (name.matches() && !isAssigned(device, hints)) {
        hints.putIfAbsent(name.group(1), new Hint(device, "", ""));
      }
    }
    Map<String, VmaDevice> disks = new HashMap<>();
    for (Map.Entry<String, Hint> hint : hints.entrySet()) {
      String key = hint.getKey();
      Optional<PropertyString> disk =
          config
              .get(key)
              .filter(_ -> isDriveKey(key))
              .map(value -> PropertyString.parse(value, "file"))
              .filter(drive -> !drive.get("media").equals(Optional.of("cdrom")));
      if (disk.isPresent()) {
        config = config.with(key, located(key, disk.get(), hint.getValue()).toString());
        disks.put(key, hint.getValue().device());
      }
    }
    // An archive cannot be edited, so a CD or an excluded disk must not prevent its restore.
    List<String> skipped = new ArrayList<>();
    for (Map.Entry<String, String> option : new TreeMap<>(config.values()).entrySet()) {
      try {
        var valid = Drive.of(option.getKey(), option.getValue());
      } catch (InvalidInput unsupported) {
        if (disks.containsKey(option.getKey())) {
          throw unsupported;
        }
        config = config.without(option.getKey());
        skipped.add(option.getKey() + " is not restored: " + ErrorText.describe(unsupported));
      }
    }
    return new VmaConfig(config, Map.copyOf(disks), List.copyOf(skipped));
  }

  /** With a leading zero, two options would name the same drive. */
  private static boolean isDriveKey(String key) {
    Matcher parts = DriveKeys.DRIVE.matcher(key);
    return parts.matches() && !parts.group(2).matches("0.");
  }

  private static void read(
      String archive, String line, List<VmaDevice> devices, Map<String, Hint> hints) {
    Matcher fields = MAP.matcher(line);
    String quoted = Quoted.of(line);
    if (!fields.matches()) {
      throw VmaReader.damaged(
          archive,
          Message.of(
              "vma.line.invalid", "the line '{line}' of its configuration is invalid", quoted));
    }
    VmaDevice device =
        device(fields.group(2), devices)
            .orElseThrow(() ->
                VmaReader.damaged(
                    archive,
                    Message.of(
                        "vma.line.unknown-disk",
                        "the line '{line}' of its configuration names a disk that it lacks",
                        quoted)));
    if (isAssigned(device, hints) || hints.containsKey(fields.group(1))) {
      throw VmaReader.damaged(
          archive,
          Message.of(
              "vma.line.repeated-disk",
              "the line '{line}' of its configuration repeats a disk",
              quoted));
    }
    hints.put(fields.group(1), new Hint(device, fields.group(3), fields.group(4)));
  }

  /** Some datastores have hints with the suffix of a TPM state's device, and indexes without it. */
  private static Optional<VmaDevice> device(String name, List<VmaDevice> devices) {
    List<VmaDevice> disks = devices.stream().filter(one -> !one.isMemory()).toList();
    return disks.stream()
        .filter(one -> one.name().equals(name))
        .findAny()
        .or(() -> disks.stream().filter(one -> name.equals(one.name() + COPY_SUFFIX)).findAny());
  }

  private static boolean isAssigned(VmaDevice device, Map<String, Hint> hints) {
    return hints.values().stream().anyMatch(hint -> hint.device().equals(device));
  }

  /**
   * The drive with a volume that has the hint's storage and format, so that the permission check
   * and the restore agree on them. The restore replaces this volume and never opens it.
   */
  private static PropertyString located(String key, PropertyString drive, Hint hint) {
    Optional<VolumeId> was = volume(key, drive);
    String storage =
        hint.storage().isEmpty()
            ? was.map(volume -> volume.storage().value()).orElse(DEFAULT_STORAGE)
            : hint.storage();
    boolean qcow2 =
        hint.format().isEmpty()
            ? was.map(DirectoryLayout::format).equals(Optional.of(DiskFormat.QCOW2))
            : hint.format().equals(DiskFormat.QCOW2.word());
    DiskFormat format = qcow2 && !key.startsWith("tpmstate") ? DiskFormat.QCOW2 : DiskFormat.RAW;
    if (was.isPresent()
        && was.get().storage().value().equals(storage)
        && DirectoryLayout.format(was.get()) == format) {
      return drive;
    }
    VolumeId standIn = VolumeId.parse(storage + ":100/vm-100-disk-0." + format.word());
    return drive.without("volume").without("format").with("file", standIn.toString());
  }

  /** Empty for a path of the host, and for a format that Quorate does not have, such as vmdk. */
  private static Optional<VolumeId> volume(String key, PropertyString drive) {
    try {
      return Drive.of(key, drive.toString()).flatMap(Drive::volume);
    } catch (InvalidInput unsupported) {
      return Optional.empty();
    }
  }
}
