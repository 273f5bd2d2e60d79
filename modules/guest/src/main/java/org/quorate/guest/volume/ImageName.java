package org.quorate.guest.volume;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.VmId;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reduces a volume's address, or the file name of a block node, to what identifies the image.
 * Portals, servers and credentials do not: they may change in storage.cfg while a guest runs.
 */
public final class ImageName {
  private static final String JSON = "json:";

  private ImageName() {}

  /** The path of a local image, or a name with its protocol; empty if the form is unknown. */
  public static Optional<String> of(String name) {
    if (name.startsWith(JSON)) {
      try {
        return ofOptions(JsonMapper.shared().readTree(name.substring(JSON.length())));
      } catch (JacksonException truncated) {
        return Optional.empty();
      }
    }
    if (name.matches("(iscsi|nfs)://.*")) {
      return Optional.of(name.replaceFirst("//[^/]*", "").replaceFirst("\\?.*", ""));
    }
    if (name.startsWith("rbd:")) {
      return Optional.of("rbd:" + name.split(":", 3)[1]);
    }
    return Optional.of(name).filter(path -> path.startsWith("/"));
  }

  /** The part of the name of a migration's copy that follows the VMID, until the guest owns it. */
  public static String arriving(String key, String migration) {
    return "arriving-" + key + "-" + migration;
  }

  /**
   * Whether a node shows the temporary name of a migration's copy of this drive, in the directory
   * or pool of that address. QEMU keeps showing it after the copy was renamed.
   */
  public static boolean arrivedBeside(String address, String file, VmId vmid, String key) {
    Optional<String> place = of(address).map(name -> name.substring(0, name.lastIndexOf('/') + 1));
    return place.isPresent()
        && of(file).orElse("").startsWith(place.get() + "vm-" + vmid + "-" + arriving(key, ""));
  }

  private static Optional<String> ofOptions(JsonNode node) {
    if (node.has("file")) {
      return ofOptions(node.path("file"));
    }
    return switch (node.path("driver").asString("")) {
      case "rbd" -> Optional.of("rbd:" + joined(node, "pool", "namespace", "image"));
      case "iscsi" -> Optional.of("iscsi:/" + joined(node, "target", "lun"));
      case "nfs" -> Optional.of("nfs:" + joined(node, "path"));
      default -> of(joined(node, "filename"));
    };
  }

  private static String joined(JsonNode node, String... keys) {
    return Stream.of(keys)
        .map(key -> node.path(key).asString(""))
        .filter(value -> !value.isEmpty())
        .collect(Collectors.joining("/"));
  }
}
