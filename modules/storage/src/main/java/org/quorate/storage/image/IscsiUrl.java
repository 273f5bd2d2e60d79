package org.quorate.storage.image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.io.ReadLimit;
import tools.jackson.databind.json.JsonMapper;

/**
 * How QEMU opens an {@code iscsi://} address under the host's initiator name, which targets with an
 * access list expect. The URL itself cannot carry that name.
 */
public final class IscsiUrl {
  /** Source: QEMU's manual, "Disk image file formats", iSCSI LUNs. */
  private static final Pattern URL = Pattern.compile("iscsi://([^/%@]+)/([^/]+)/([0-9]+)");

  private static final Path NAME_FILE = Path.of("/etc/iscsi/initiatorname.iscsi");
  private static final Pattern NAME = Pattern.compile("(?m)^\\h*InitiatorName\\h*=\\h*(\\S+)");

  private IscsiUrl() {}

  /** The host's initiator name; empty without open-iscsi's file. */
  public static Optional<String> initiatorName() {
    return initiatorName(NAME_FILE);
  }

  /** The initiator name in a file of open-iscsi. */
  public static Optional<String> initiatorName(Path file) {
    try {
      Matcher name = NAME.matcher(ReadLimit.DEFAULT.readString(file));
      return name.find() ? Optional.of(name.group(1)) : Optional.empty();
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  /** The options for {@code blockdev-add}; empty for an address that is no iSCSI URL. */
  public static Optional<Map<String, String>> options(String address) {
    Matcher url = URL.matcher(address);
    if (!url.matches()) {
      return Optional.empty();
    }
    Map<String, String> options = new LinkedHashMap<>();
    options.put("driver", "iscsi");
    options.put("transport", "tcp");
    options.put("portal", url.group(1));
    options.put("target", url.group(2));
    options.put("lun", url.group(3));
    initiatorName().ifPresent(name -> options.put("initiator-name", name));
    return Optional.of(options);
  }

  /** The file name to give qemu-img for a volume's address; only iSCSI URLs are changed. */
  public static String forQemuImg(String address) {
    return options(address)
        .filter(options -> options.containsKey("initiator-name"))
        .map(options -> "json:" + JsonMapper.shared().writeValueAsString(Map.of("file", options)))
        .orElse(address);
  }
}
