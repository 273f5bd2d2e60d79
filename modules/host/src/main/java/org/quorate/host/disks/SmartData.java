package org.quorate.host.disks;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What smartctl(8) reports of a disk.
 *
 * @param type {@code ata} with attributes, {@code text} with the program's output, or null with
 *     only the health
 */
public record SmartData(
    String health,
    @Nullable String type,
    @Nullable List<SmartAttribute> attributes,
    @Nullable String text) {
  /**
   * @param fail when it was below its threshold; a dash for never
   */
  public record SmartAttribute(
      String id,
      String name,
      long value,
      long worst,
      long threshold,
      String flags,
      String fail,
      String raw) {}
}
