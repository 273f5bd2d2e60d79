package org.quorate.corosync.cmap;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node of the running node list.
 *
 * @param nodeId unsigned
 * @param name its name, or its first address if it has none
 * @param named whether it has a name
 * @param votes its configured votes
 * @param links link number to address, as configured
 */
public record CmapNode(
    int nodeId, String name, boolean named, int votes, SortedMap<Integer, String> links) {
  public CmapNode {
    links = new TreeMap<>(links);
  }
}
