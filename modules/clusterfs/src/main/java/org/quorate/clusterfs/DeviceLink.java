package org.quorate.clusterfs;

/** This node's connection to the quorum device, read after the votes that it accompanies. */
public sealed interface DeviceLink {
  /** No quorum device is configured. */
  record NoDevice() implements DeviceLink {}

  /**
   * The device casts no vote on this node, or its daemon is not connected or does not respond.
   *
   * @param pauses how often this node or its Corosync has paused in this state
   */
  record Down(long pauses) implements DeviceLink {}

  /** The device votes, but its daemon has no socket at the standard path. */
  record Unreadable() implements DeviceLink {}

  /**
   * The device votes.
   *
   * @param since differs for every connection
   * @param pauses the count of {@link Down}, including a pause right before this connection
   */
  record Up(String since, long pauses) implements DeviceLink {}
}
