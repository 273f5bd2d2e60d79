package org.quorate.host.disks;

import java.util.List;

/** A node's volume groups with their physical volumes. Sizes are in bytes. */
public record LvmTree(boolean leaf, List<LvmGroup> children) {
  public record LvmGroup(
      String name,
      long size,
      long free,
      long lvcount,
      List<LvmPhysicalVolume> children,
      boolean leaf) {}

  public record LvmPhysicalVolume(String name, long size, long free, boolean leaf) {}
}
