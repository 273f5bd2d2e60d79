package org.quorate.model.config;

import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/** The firewall's files, relative to {@code /etc/pve}. */
public final class FirewallPaths {
  public static final String CLUSTER = "firewall/cluster.fw";

  /** Exists once the cluster enforces its rules. */
  public static final String ENFORCED = "firewall/enforced";

  /** The directory of the versions that apply while a file is invalid. */
  public static final String LAST_VALID = "firewall/last-valid";

  private FirewallPaths() {}

  public static String host(NodeName node) {
    return "nodes/" + node + "/host.fw";
  }

  public static String guest(VmId vmid) {
    return "firewall/" + vmid + ".fw";
  }

  public static String lastValid(VmId vmid) {
    return LAST_VALID + "/" + vmid + ".json";
  }
}
