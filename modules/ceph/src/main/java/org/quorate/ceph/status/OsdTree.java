package org.quorate.ceph.status;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * The CRUSH hierarchy with the OSDs' usage.
 *
 * @param flags those that are set, separated by commas
 */
public record OsdTree(String flags, CrushRoots root) {
  public record CrushRoots(boolean leaf, List<CrushItem> children) {}

  /** A node of the hierarchy. */
  public sealed interface CrushItem {}

  /** A host, a rack, a site or the like. */
  public record CrushBucket(
      int id, String name, String type, boolean leaf, List<CrushItem> children)
      implements CrushItem {}

  /** Sizes are in bytes; {@code percentUsed} is from 0 to 100. */
  @JsonNaming(SnakeCaseStrategy.class)
  public record CephOsd(
      int id,
      String name,
      String type,
      boolean leaf,
      String host,
      @Nullable String deviceClass,
      @Nullable Number crushWeight,
      @Nullable Number reweight,
      String status,
      boolean in,
      long totalSpace,
      long bytesUsed,
      double percentUsed,
      int pgs)
      implements CrushItem {}
}
