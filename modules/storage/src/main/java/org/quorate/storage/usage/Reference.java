package org.quorate.storage.usage;

import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.OptionLine;
import org.quorate.storage.VolumeId;

/**
 * A volume or an absolute path in a guest's configuration file.
 *
 * @param section a snapshot's name or {@code PENDING}; empty for the current configuration
 * @param target a volume id or an absolute path, as written
 * @param cdrom whether the line has {@code media=cdrom}
 */
public record Reference(
    VmId guest, NodeName node, String section, String key, String target, boolean cdrom) {
  /** The volume ids and paths in one line of a configuration. */
  public static List<String> targets(OptionLine option) {
    return GuestReferences.targets(option);
  }

  /** Whether it is a CD, or a file of unknown purpose in {@code args}. */
  public boolean isMedium() {
    return cdrom || key.equals("cdrom") || key.equals("args");
  }

  /** Empty for a path. */
  public Optional<VolumeId> volume() {
    try {
      return isPath() ? Optional.empty() : Optional.of(VolumeId.parse(target));
    } catch (InvalidInput noVolume) {
      return Optional.empty();
    }
  }

  boolean isPath() {
    return target.startsWith("/");
  }

  /** Whether it names the volume by the same storage id and name, and not by an alias. */
  boolean isLiterally(VolumeId other) {
    return volume().filter(other::isSameAs).isPresent();
  }

  /** For messages: {@code scsi0 of VM 100 in snapshot 'before' ('local:100/vm-100-disk-0.raw')}. */
  public Message message() {
    return switch (section) {
      case "" ->
          Message.of("volume.user.current", "{key} of VM {vmid} ('{target}')", key, guest, target);
      case "PENDING" ->
          Message.of(
              "volume.user.pending",
              "{key} of VM {vmid} in its pending changes ('{target}')",
              key,
              guest,
              target);
      default ->
          Message.of(
              "volume.user.snapshot",
              "{key} of VM {vmid} in snapshot '{snapshot}' ('{target}')",
              key,
              guest,
              section,
              target);
    };
  }

  @Override
  public String toString() {
    return message().text();
  }
}
