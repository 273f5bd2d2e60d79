package org.quorate.clusterfs;

import java.nio.charset.StandardCharsets;

/**
 * The CPG groups of a node. Source of the first two: docs/internals/pmxcfs-protocol.md, section 1.
 */
public enum Group {
  /** The configuration files. */
  DCDB("pve_dcdb_v1", 1),
  /** Status values, cluster log and online state. */
  KVSTORE("pve_kvstore_v1", 0),
  /** Acknowledgements of what Quorate's members have on disk; pmxcfs does not join it. */
  ACK("quorate_ack_v1", 0);

  private final String groupName;
  private final int protocolVersion;

  Group(String groupName, int protocolVersion) {
    this.groupName = groupName;
    this.protocolVersion = protocolVersion;
  }

  public String groupName() {
    return groupName;
  }

  /**
   * The CPG group name, including the terminating NUL; without it the name is a different group.
   */
  public byte[] cpgName() {
    return (groupName + '\0').getBytes(StandardCharsets.US_ASCII);
  }

  public int protocolVersion() {
    return protocolVersion;
  }
}
