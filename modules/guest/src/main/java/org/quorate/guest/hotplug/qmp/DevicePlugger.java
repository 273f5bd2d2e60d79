package org.quorate.guest.hotplug.qmp;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.guest.config.Layout;
import org.quorate.guest.hotplug.DeviceDiff;
import org.quorate.guest.hotplug.DeviceDiff.Part;
import org.quorate.guest.qemu.BlockNode;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.qmp.QmpException;
import tools.jackson.databind.JsonNode;

/** Hot-plugs and unplugs devices of a running QEMU, on one connection. */
public final class DevicePlugger {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final QmpClient qmp;

  public DevicePlugger(QmpClient qmp) {
    this.qmp = qmp;
  }

  /**
   * Adds the parts; if one fails, those already added are removed.
   *
   * @param layout in the legacy layout, a device whose slot is taken gets another
   * @throws IOException with QEMU's reason
   */
  public void plug(List<Part> fresh, Layout layout) throws IOException, InterruptedException {
    List<Part> made = new ArrayList<>();
    boolean all = false;
    try {
      for (Part part : fresh) {
        make(part, layout);
        made.add(part);
      }
      all = true;
    } finally {
      if (!all) {
        unplug(made);
      }
    }
  }

  private void make(Part part, Layout layout) throws IOException, InterruptedException {
    switch (part.kind()) {
      case "blockdev" -> qmp.execute("blockdev-add", BlockNode.of(part.text()), LIMIT);
      case "device" -> device(part, layout);
      // The human monitor accepts the command-line syntax.
      case "chardev" -> monitor("chardev-add " + part.text());
      default -> monitor(part.kind() + "_add " + part.text());
    }
  }

  private void device(Part part, Layout layout) throws IOException, InterruptedException {
    if (layout == Layout.STANDARD) {
      monitor("device_add " + part.text());
      return;
    }
    boolean root = part.text().contains(",bus=pcie.0");
    try {
      monitor("device_add " + (root ? DeviceDiff.elsewhere(part) : part).text());
    } catch (QmpException taken) {
      if (root || !String.valueOf(taken.getMessage()).contains("in use")) {
        throw taken;
      }
      monitor("device_add " + DeviceDiff.elsewhere(part).text());
    }
  }

  private void monitor(String line) throws IOException, InterruptedException {
    String answer =
        qmp.execute("human-monitor-command", Map.of("command-line", line), LIMIT)
            .asString("")
            .strip();
    if (!answer.isEmpty()) {
      throw new QmpException(answer.replaceFirst("^Error: ", "").replaceAll("\\s*\\R\\s*", " "));
    }
  }

  /**
   * Closes every volume that was opened for a drive; the node of a moved disk has a suffix. QEMU
   * keeps a node that is in use.
   */
  private void dropNodes(String node) throws IOException, InterruptedException {
    for (JsonNode one : qmp.execute("query-named-block-nodes", Map.of("flat", true), LIMIT)) {
      String name = one.path("node-name").asString("");
      if (name.equals(node) || name.startsWith(node + "-")) {
        drop("blockdev-del", Map.of("node-name", name));
      }
    }
  }

  /**
   * Removes parts in reverse order.
   *
   * @throws IOException if the guest does not release a device, which then stays attached
   */
  public void unplug(List<Part> gone) throws IOException, InterruptedException {
    for (Part part : gone.reversed()) {
      switch (part.kind()) {
        case "device" -> remove(part.id());
        case "blockdev" -> dropNodes(part.id());
        case "netdev" -> drop("netdev_del", Map.of("id", part.id()));
        case "chardev" -> drop("chardev-remove", Map.of("id", part.id()));
        default -> drop("object-del", Map.of("id", part.id()));
      }
    }
  }

  private void remove(String device) throws IOException, InterruptedException {
    try {
      qmp.execute("device_del", Map.of("id", device), LIMIT);
    } catch (QmpException refused) {
      if (String.valueOf(refused.getMessage()).contains("not found")) {
        return; // the guest released it after an earlier request
      }
      throw refused;
    }
    boolean deleted =
        qmp.await(
                event ->
                    event.name().equals("DEVICE_DELETED")
                        && event.data().path("device").asString("").equals(device),
                LIMIT)
            .isPresent();
    if (!deleted) {
      throw new IOException("the guest OS did not release device '" + device + "'");
    }
  }

  /** Removes a device's backend; QEMU removes it automatically if the device was its last user. */
  private void drop(String command, Map<String, ?> part) throws IOException, InterruptedException {
    try {
      qmp.execute(command, part, LIMIT);
    } catch (QmpException inUseOrGone) {
      // It stays until the guest exits, which is harmless.
    }
  }

  /**
   * Sets the total number of vCPUs.
   *
   * @throws IOException if there are no free slots, or the guest does not release a vCPU
   */
  public void processors(int wanted) throws IOException, InterruptedException {
    List<JsonNode> slots = new ArrayList<>();
    qmp.execute("query-hotpluggable-cpus", LIMIT).forEach(slots::add);
    slots.sort((a, b) -> Long.compare(place(a), place(b))); // QEMU lists the last one first
    long has = slots.stream().filter(slot -> slot.has("qom-path")).count();
    for (int next = (int) has; next < wanted; next++) {
      if (next >= slots.size()) {
        throw new IOException(
            "the VM was started with a maximum of "
                + slots.size()
                + (slots.size() == 1 ? " vCPU" : " vCPUs"));
      }
      JsonNode slot = slots.get(next);
      StringBuilder line = new StringBuilder("device_add ");
      line.append(slot.path("type").asString("")).append(",id=cpu").append(next);
      slot.path("props")
          .properties()
          .forEach(
              p -> line.append(',').append(p.getKey()).append('=').append(p.getValue().asInt()));
      monitor(line.toString());
    }
    for (int last = (int) has - 1; last >= wanted; last--) {
      if (!slots.get(last).path("qom-path").asString("").endsWith("/cpu" + last)) {
        throw new IOException(
            "the VM was started with " + (last + 1) + " vCPUs, which cannot be unplugged");
      }
      remove("cpu" + last);
    }
  }

  private static long place(JsonNode slot) {
    JsonNode at = slot.path("props");
    long place = 0;
    for (String level : List.of("socket-id", "die-id", "core-id", "thread-id")) {
      place = (place << 12) + at.path(level).asInt(0);
    }
    return place;
  }

  /** Hot-plugs memory as one DIMM. */
  public void memory(long mebibytes) throws IOException, InterruptedException {
    int slot = qmp.execute("query-memory-devices", LIMIT).size();
    String id = "dimm" + slot;
    plug(
        List.of(
            new Part("object", "memory-backend-ram,id=mem-" + id + ",size=" + mebibytes + "M"),
            new Part("device", "pc-dimm,id=" + id + ",memdev=mem-" + id + ",slot=" + slot)),
        Layout.STANDARD); // a module's slot is the same in both
  }
}
