package org.quorate.firewall.config;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.FirewallPaths;

/**
 * The place of a firewall file.
 *
 * @param path relative to {@code /etc/pve}
 */
public record FirewallPath(FileKind kind, String path) {
  public static final FirewallPath CLUSTER =
      new FirewallPath(FileKind.CLUSTER, FirewallPaths.CLUSTER);

  private static final Pattern OTHERS =
      Pattern.compile("nodes/([^/]+)/host\\.fw|firewall/([0-9]+)\\.fw");

  public static FirewallPath host(NodeName node) {
    return new FirewallPath(FileKind.HOST, FirewallPaths.host(node));
  }

  public static FirewallPath guest(VmId vmid) {
    return new FirewallPath(FileKind.GUEST, FirewallPaths.guest(vmid));
  }

  /** Empty if the firewall does not read that path. */
  public static Optional<FirewallPath> of(String path) {
    Matcher match = OTHERS.matcher(path);
    if (!match.matches()) {
      return Optional.of(CLUSTER).filter(cluster -> cluster.path.equals(path));
    }
    return match.group(1) != null
        ? NodeName.of(match.group(1)).map(FirewallPath::host)
        : Optional.of(match.group(2))
            .filter(VmId::isValid)
            .map(VmId::parse)
            .map(FirewallPath::guest);
  }

  /** Empty unless it is a guest's file. */
  public Optional<VmId> vmid() {
    Matcher match = OTHERS.matcher(path);
    return Optional.ofNullable(match.matches() ? match.group(2) : null).map(VmId::parse);
  }

  @Override
  public String toString() {
    return path;
  }
}
