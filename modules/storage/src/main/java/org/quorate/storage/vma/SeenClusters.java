package org.quorate.storage.vma;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The clusters that an archive has listed so far. The format has no end marker, so only this record
 * shows that an archive was truncated between two extents.
 *
 * <p>Only regions that are partly listed have a bitmap. The memory therefore depends neither on the
 * sizes that the header claims nor on the archive's length.
 */
final class SeenClusters {
  /** 2 GiB of a device, in a bitmap of 4 KiB. */
  private static final int REGION_CLUSTERS = 1 << 15;

  /** 32 MiB of bitmaps: 16 TiB in any order, and any size if the rest is in order. */
  static final int MAX_OPEN_REGIONS = 8192;

  private static final class Region {
    final BitSet seen = new BitSet();

    /** Counts down to 0, when the region is complete. */
    long missing;

    Region(long clusters) {
      missing = clusters;
    }
  }

  // Both are indexed by region and device. A device has at most 65,536 regions.
  private final Map<Integer, Region> open = new HashMap<>();
  private final BitSet complete = new BitSet();

  /** By device number. */
  private final long[] counts = new long[VmaHeader.SLOTS];

  void add(VmaDevice device, long cluster) throws Malformed {
    if (cluster >= device.clusters()) {
      throw new Malformed(
          Message.of(
              "vma.cluster-outside",
              "{cluster} lies beyond the device's size",
              name(device, cluster)));
    }
    int index = (int) (cluster / REGION_CLUSTERS) * VmaHeader.SLOTS + device.number();
    int bit = (int) (cluster % REGION_CLUSTERS);
    Region region = open.get(index);
    if (region == null ? complete.get(index) : region.seen.get(bit)) {
      throw new Malformed(
          Message.of(
              "vma.duplicate-cluster", "it contains {cluster} twice", name(device, cluster)));
    }
    if (region == null) {
      if (open.size() == MAX_OPEN_REGIONS) {
        throw new Malformed(
            Message.of(
                "vma.scattered",
                "its clusters are scattered over more than the limit of 16 TiB at the same time"));
      }
      region = new Region(Math.min(REGION_CLUSTERS, device.clusters() - (cluster - bit)));
      region.seen.set(REGION_CLUSTERS - 1); // sizes the bitmap once; growing would double it
      region.seen.clear();
      open.put(index, region);
    }
    region.seen.set(bit);
    counts[device.number()]++;
    region.missing--;
    if (region.missing == 0) {
      open.remove(index);
      complete.set(index);
    }
  }

  long count(VmaDevice device) {
    return counts[device.number()];
  }

  private static Message name(VmaDevice device, long cluster) {
    return Message.of(
        "vma.cluster", "cluster {cluster} of '{name}'", cluster, Quoted.of(device.name()));
  }
}
