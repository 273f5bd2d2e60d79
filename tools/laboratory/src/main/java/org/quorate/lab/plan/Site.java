package org.quorate.lab.plan;

/**
 * Where a cluster of the lab is. The sites have their own switches and shared storages, and differ
 * in their names and addresses, as two clusters that were set up independently do.
 */
public enum Site {
  /** Every lab has it. */
  FIRST(LabPlan.CLUSTER, "node", LabPlan.SWITCH_NAMESPACE, "shared", "vmbr0"),
  /** The optional second cluster, behind a link with latency. It has no fence devices. */
  SECOND("far", "far", LabPlan.SWITCH_NAMESPACE + "-far", "vault", "vmbr1");

  private static final int SWITCH_HOST = 254;

  private final String cluster;
  private final String nodePrefix;
  private final String switchNamespace;
  private final String storage;
  private final String bridge;

  Site(String cluster, String nodePrefix, String switchNamespace, String storage, String bridge) {
    this.cluster = cluster;
    this.nodePrefix = nodePrefix;
    this.switchNamespace = switchNamespace;
    this.storage = storage;
    this.bridge = bridge;
  }

  /** The name of its cluster. */
  public String cluster() {
    return cluster;
  }

  /** The name of its node with that number. */
  public String nodeName(int index) {
    return nodePrefix + index;
  }

  /** The namespace of its four bridges. */
  public String switchNamespace() {
    return switchNamespace;
  }

  /** The ID of the storage that its nodes share. */
  public String storage() {
    return storage;
  }

  /** The bridge in each node that has the management network and the guests. */
  public String bridge() {
    return bridge;
  }

  /** The host address {@code host} (1 to 254) in one of its networks. */
  public String address(Network network, int host) {
    return "10.%d.%d.%d".formatted(70 + ordinal(), network.ordinal(), host);
  }

  /** Its management network, with the prefix length. */
  public String managementNetwork() {
    return address(Network.MANAGEMENT, 0) + "/24";
  }

  /** The address of its switch in the management network, which routes to the other site. */
  public String gateway() {
    return address(Network.MANAGEMENT, SWITCH_HOST);
  }

  public Site other() {
    return this == FIRST ? SECOND : FIRST;
  }
}
