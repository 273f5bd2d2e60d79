package org.quorate.guest.hotplug;

import java.util.Map;
import java.util.Optional;
import org.quorate.guest.config.Net;
import org.quorate.guest.config.Throttle;
import org.quorate.storage.VolumeId;

/** One thing that a running guest's QEMU, or its host's network, is told. */
public sealed interface HotplugStep {
  /**
   * Another medium in a CD drive.
   *
   * @param drive the drive's key
   * @param volume empty to eject only
   */
  record Medium(String drive, Optional<VolumeId> volume) implements HotplugStep {}

  /** How fast a drive may be; see {@link Throttle}. */
  record Speed(String drive, Throttle limits) implements HotplugStep {}

  /** A network cable pulled out of the card, or plugged in. */
  record Link(int card, boolean up) implements HotplugStep {}

  /** The other end of a card's cable moved to the bridge and the networks that the card names. */
  record Plug(Net card) implements HotplugStep {}

  /** How fast a card may be. */
  record Rate(Net card) implements HotplugStep {}

  /**
   * A device that the guest gets, loses or has exchanged.
   *
   * @param key the device's option
   * @param value what it is to be; empty when it goes
   */
  record Device(String key, Optional<String> value) implements HotplugStep {}

  /** How many of its processors the guest works with. */
  record Processors(int count) implements HotplugStep {}

  /** Memory that the guest gets beside what it has. */
  record Memory(long mebibytes) implements HotplugStep {}

  /** How much memory the guest is left with. */
  record Balloon(long bytes) implements HotplugStep {}

  /**
   * What the firmware tries, from the next reset on.
   *
   * @param places every bootable device's key and its place from 0; -1 for one that is not tried
   */
  record Boot(Map<String, Integer> places) implements HotplugStep {
    public Boot {
      places = Map.copyOf(places);
    }
  }
}
