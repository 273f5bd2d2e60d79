package org.quorate.storage.image;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Network disks that QEMU opens directly, by addresses that qemu-img also accepts. */
final class NetworkDisk {
  /**
   * Source: QEMU's manual, "Disk image file formats", Ceph RBD. No name contains a separator of
   * this syntax.
   */
  private static final Pattern RBD =
      Pattern.compile(
          "rbd:([^/:@]+)/(?:([^/:@]+)/)?([^/:@]+)(?:@([^/:@]+))?:id=([^:]+):conf=([^:]+)");

  private static final Pattern NFS = Pattern.compile("nfs://([^/]+)(/.+)");

  /** QEMU identifies a node without a file name by its options. */
  private static final String OPTIONS = "json:";

  private NetworkDisk() {}

  static boolean isOne(String address) {
    return address.startsWith("iscsi:")
        || address.startsWith("rbd:")
        || address.startsWith("nfs://");
  }

  /** The options for {@code blockdev-add}. */
  static Map<String, String> layer(String address) {
    Matcher rbd = RBD.matcher(address);
    if (rbd.matches()) {
      Map<String, String> image = new LinkedHashMap<>();
      image.put("driver", "rbd");
      image.put("pool", rbd.group(1));
      if (rbd.group(2) != null) {
        image.put("namespace", rbd.group(2));
      }
      image.put("image", rbd.group(3));
      if (rbd.group(4) != null) {
        image.put("snapshot", rbd.group(4));
      }
      image.put("user", rbd.group(5));
      image.put("conf", rbd.group(6));
      return image;
    }
    Matcher nfs = NFS.matcher(address);
    if (nfs.matches()) {
      return new TreeMap<>(
          Map.of(
              "driver",
              "nfs",
              "server.type",
              "inet",
              "server.host",
              nfs.group(1),
              "path",
              nfs.group(2)));
    }
    return IscsiUrl.options(address)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "image.invalid-address",
                    "'{address}' is not a disk address that QEMU can open",
                    Quoted.of(address))));
  }

  static boolean isShownAs(String address, String file) {
    if (!file.startsWith(OPTIONS)) {
      return false;
    }
    try {
      JsonNode node = JsonMapper.shared().readTree(file.substring(OPTIONS.length()));
      JsonNode lowest = node.has("file") ? node.path("file") : node;
      return layer(address).entrySet().stream()
          .filter(option ->
              !option.getKey().equals("initiator-name")) // not part of the disk's identity
          .allMatch(option -> lowest.path(option.getKey()).asString("").equals(option.getValue()));
    } catch (JacksonException cut) {
      return false; // QEMU truncates very long names
    }
  }
}
