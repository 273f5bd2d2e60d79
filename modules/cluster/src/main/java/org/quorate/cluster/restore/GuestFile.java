package org.quorate.cluster.restore;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.FirewallPaths;

/** Where a guest's configuration is. */
public record GuestFile(NodeName node, GuestType type, VmId vmid) {
  private static final Pattern PATH =
      Pattern.compile("nodes/([^/]+)/([^/]+)/([1-9][0-9]{2,8})\\.conf");
  private static final Pattern RULES = Pattern.compile("firewall/([1-9][0-9]{2,8})\\.fw");

  public static Optional<GuestFile> of(String path) {
    Matcher parts = PATH.matcher(path);
    for (GuestType type : GuestType.values()) {
      if (parts.matches() && type.directory().equals(parts.group(2))) {
        return NodeName.of(parts.group(1))
            .map(node -> new GuestFile(node, type, VmId.parse(parts.group(3))));
      }
    }
    return Optional.empty();
  }

  static String rulesPath(VmId vmid) {
    return FirewallPaths.guest(vmid);
  }

  /** The guest whose firewall rules have this path. */
  static Optional<VmId> ofRules(String path) {
    Matcher parts = RULES.matcher(path);
    return parts.matches() ? Optional.of(VmId.parse(parts.group(1))) : Optional.empty();
  }

  String path() {
    return type.configPath(node, vmid);
  }
}
