package org.quorate.ceph.status;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/** An OSD's daemon and its devices. */
public record OsdDetails(OsdMetadata osd, List<OsdDevice> devices) {
  /** An OSD that has never started has only its ID. */
  @JsonNaming(SnakeCaseStrategy.class)
  public record OsdMetadata(
      @Nullable Long id,
      @Nullable String hostname,
      @Nullable String osdObjectstore,
      @Nullable String osdData,
      @Nullable String frontAddr,
      @Nullable String backAddr,
      String version) {}

  /**
   * @param device block, db or wal
   * @param size in bytes
   */
  @JsonNaming(SnakeCaseStrategy.class)
  public record OsdDevice(String device, long size, String type, String devNode) {}
}
