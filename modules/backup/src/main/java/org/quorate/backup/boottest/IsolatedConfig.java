package org.quorate.backup.boottest;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.ShellWords;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.config.PropertyString;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.Layout;
import org.quorate.vm.config.OptionValidator;

/**
 * The options of a boot test's VM. Only listed options are taken from the backup, so that neither a
 * future option nor a crafted backup gives the VM access to the host.
 */
final class IsolatedConfig {
  /** A boot gains little from more. */
  private static final int MAX_CPUS = 4;

  private static final List<String> KEPT =
      List.of(
          "acpi",
          "agent",
          "arch",
          "bios",
          "boot",
          "bootdisk",
          "cpu",
          "kvm",
          Layout.KEY,
          "localtime",
          "machine",
          "memory",
          "ostype",
          "scsihw",
          "smbios1",
          "startdate",
          "tdf",
          "vmgenid");

  /** What the firmware or the guest recognizes a disk by. */
  private static final List<String> KEPT_OF_DRIVES =
      List.of(
          "efitype",
          "model",
          "pre-enrolled-keys",
          "product",
          "ro",
          "serial",
          "size",
          "ssd",
          "vendor",
          "version",
          "wwn");

  private IsolatedConfig() {}

  /** Refuses a VM about which a test would tell nothing. */
  static void requireTestable(SortedMap<String, String> original) {
    if (!PropertyString.parse(original.getOrDefault("agent", "0"), "enabled")
        .flag("enabled", false)) {
      throw new Refused(
          Message.of(
              "boot-test.no-agent",
              "the VM had no guest agent: install qemu-guest-agent in it, set 'agent: 1', and back it up again"));
    }
    if (ShellWords.split(original.getOrDefault("args", "")).stream()
        .anyMatch(word -> word.matches("--?kernel"))) {
      throw new Refused(
          Message.of(
              "boot-test.host-kernel",
              "the VM boots a kernel from 'args', which is not part of the backup"));
    }
  }

  /**
   * @param disks the keys of the drives that the backup has
   * @param hostCpus of which the VM gets at most half
   */
  static SortedMap<String, String> of(
      SortedMap<String, String> original, List<String> disks, int hostCpus) {
    SortedMap<String, String> values = new TreeMap<>();
    original.forEach((key, value) -> {
      if (KEPT.contains(key)) {
        values.put(key, OptionValidator.normal(key, value));
      } else if (key.equals("meta")) {
        values.put(key, value); // selects the layout and Windows's machine version
      } else if (key.matches("serial[0-3]")) {
        values.put(key, "socket");
      } else if (key.equals("rng0")) {
        values.put(key, "source=/dev/urandom");
      }
    });
    long cpus = count(original, "cores") * count(original, "sockets");
    values.put("cores", String.valueOf(Math.clamp(Math.min(cpus, hostCpus / 2), 1, MAX_CPUS)));
    values.put("name", "boot-test");
    for (Drive drive : Drive.in(original)) {
      if (disks.contains(drive.key())) {
        values.put(drive.key(), isolated(drive));
      }
    }
    return values;
  }

  /** The VM's disks that the backup lacks. */
  static List<String> absentDisks(SortedMap<String, String> original, List<String> disks) {
    return Drive.in(original).stream()
        .filter(drive -> !drive.cdrom() && !drive.isEmpty() && !drive.isSeed())
        .map(Drive::key)
        .filter(key -> !disks.contains(key))
        .toList();
  }

  private static long count(Map<String, String> values, String key) {
    return Long.parseLong(OptionValidator.normal(key, values.getOrDefault(key, "1")));
  }

  private static String isolated(Drive drive) {
    PropertyString properties = PropertyString.parse("scratch:vm-100-disk-0", "file");
    for (Map.Entry<String, String> property : drive.properties().asMap().entrySet()) {
      if (KEPT_OF_DRIVES.contains(property.getKey())) {
        properties = properties.with(property.getKey(), property.getValue());
      }
    }
    return (drive.bus().isVisibleToGuest()
            ? properties.with("cache", "unsafe").with("aio", "threads")
            : properties)
        .toString();
  }
}
