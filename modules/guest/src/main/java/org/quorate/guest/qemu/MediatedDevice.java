package org.quorate.guest.qemu;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.quorate.model.VmId;

/**
 * A part of a PCI device that several guests share: a virtual graphics card.
 *
 * @param address the device's; a part itself where its driver has one for each address
 * @param type as the device lists them, {@code nvidia-35} or {@code i915-GVTg_V5_4}
 * @param id a UUID by which the part is known; empty where the address is enough
 */
public record MediatedDevice(String address, String type, String id) {
  /** The id of a guest's device: the same at each start, so that drivers know it again. */
  public static String id(VmId vmid, String key) {
    byte[] name = ("vm " + vmid + " " + key).getBytes(StandardCharsets.US_ASCII);
    return UUID.nameUUIDFromBytes(name).toString();
  }
}
