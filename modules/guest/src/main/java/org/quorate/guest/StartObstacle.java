package org.quorate.guest;

import java.util.List;
import java.util.Locale;
import org.quorate.model.Message;
import org.quorate.storage.VolumeId;

/**
 * Something in a node's present state that makes the start of a guest fail.
 *
 * @param name the storage, volume, bridge or device; else the option that asks for what is missing
 * @param message a clause for the administrator
 */
public record StartObstacle(Kind kind, String name, Message message) {
  /** What is missing. */
  public enum Kind {
    STORAGE,
    STORAGE_FULL,
    VOLUME,
    BRIDGE,
    FIREWALL,
    DEVICE,
    KVM,
    /** A machine version, CPU feature, firmware or helper program. */
    MACHINE,
    MEMORY,
    /** An operation on the guest that is running or awaits recovery; only on the guest's node. */
    OPERATION,
    /** It is not known yet whether this cluster or another owns the guest. */
    CLAIM,
    /** Another cluster owns the guest. */
    REMOTE;

    /** As the API spells it: {@code storage-full}. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether it commonly ends without an administrator, as after a power failure. */
    public boolean isTransient() {
      return this == STORAGE
          || this == VOLUME
          || this == BRIDGE
          || this == FIREWALL
          || this == DEVICE
          || this == OPERATION
          || this == CLAIM;
    }
  }

  /** Whether it means that the node cannot reach this volume. */
  public boolean concerns(VolumeId volume) {
    return (kind == Kind.VOLUME && name.equals(volume.toString()))
        || (kind == Kind.STORAGE && name.equals(volume.storage().toString()));
  }

  /** Joins the texts of several obstacles into one line. */
  public static String text(List<StartObstacle> obstacles) {
    return joined(obstacles).text();
  }

  public String text() {
    return message.text();
  }

  /** All of them in one sentence. */
  public static Message joined(List<StartObstacle> obstacles) {
    return Message.joined("; ", obstacles.stream().map(StartObstacle::message).toList());
  }
}
