package org.quorate.guest.hotplug.qmp;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.guest.config.Layout;
import org.quorate.guest.qemu.DeviceTopology;
import org.quorate.guest.qemu.RunningHardware;
import org.quorate.guest.qmp.QmpClient;
import tools.jackson.databind.JsonNode;

/** Queries QEMU for a machine's device arrangement after hotplug operations. */
public final class DeviceTopologyReader {
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final String DEVICES = "/machine/peripheral";

  private DeviceTopologyReader() {}

  /** The hardware of a running guest, including hot-plugged devices. */
  public static RunningHardware of(List<String> argv, QmpClient qmp)
      throws IOException, InterruptedException {
    RunningHardware started = RunningHardware.of(argv);
    Map<String, String> places = new TreeMap<>();
    for (JsonNode root : qmp.execute("query-pci", LIMIT)) {
      collect(root.path("devices"), root(started), places);
    }
    boolean asStarted =
        started.arrangement().layout() == Layout.STANDARD // every device is in its own slot
            || places.keySet().stream()
                .allMatch(
                    id -> argv.stream().anyMatch(word -> (word + ",").contains(",id=" + id + ",")));
    List<Integer> dimms = new ArrayList<>();
    for (JsonNode module : qmp.execute("query-memory-devices", LIMIT)) {
      dimms.add((int) (module.at("/data/size").asLong(0) >> 20));
    }
    int processors = 0;
    int added = 0;
    for (JsonNode slot : qmp.execute("query-hotpluggable-cpus", LIMIT)) {
      String path = slot.path("qom-path").asString("");
      processors += path.isEmpty() ? 0 : 1;
      added += path.matches(".*/cpu[0-9]+") ? 1 : 0;
    }
    return started
        .with(
            new DeviceTopology(
                started.arrangement().generation(),
                asStarted ? Map.of() : places,
                dimms,
                added == 0 ? 0 : processors - added,
                started.arrangement().cpu(),
                started.arrangement().vhost()))
        .withMtus(mtus(qmp));
  }

  /** The command line does not show NICs that were plugged in or replaced since the start. */
  private static Map<String, Integer> mtus(QmpClient qmp) throws IOException, InterruptedException {
    Map<String, Integer> mtus = new TreeMap<>();
    for (JsonNode device : qmp.execute("qom-list", Map.of("path", DEVICES), LIMIT)) {
      String id = device.path("name").asString("");
      if (id.matches("net[0-9]{1,2}")
          && device.path("type").asString("").equals("child<virtio-net-pci>")) {
        Map<String, String> property = Map.of("path", DEVICES + "/" + id, "property", "host_mtu");
        int mtu = qmp.execute("qom-get", property, LIMIT).asInt(0);
        if (mtu > 0) {
          mtus.put(id, mtu);
        }
      }
    }
    return mtus;
  }

  private static String root(RunningHardware hardware) {
    return hardware.machine().contains("q35") ? "pcie.0" : "pci.0";
  }

  private static void collect(JsonNode devices, String bus, Map<String, String> places) {
    for (JsonNode device : devices) {
      String id = device.path("qdev_id").asString("");
      if (!id.isEmpty()) {
        places.put(
            id,
            bus
                + "/0x"
                + Integer.toHexString(device.path("slot").asInt())
                + "."
                + device.path("function").asInt());
      }
      if (id.equals("pci.1")) {
        collect(device.at("/pci_bridge/devices"), id, places);
      }
    }
  }
}
