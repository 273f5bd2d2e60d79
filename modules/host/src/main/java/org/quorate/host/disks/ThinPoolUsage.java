package org.quorate.host.disks;

import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/** An LVM thin pool. Sizes are in bytes. */
@JsonNaming(SnakeCaseStrategy.class)
public record ThinPoolUsage(
    String vg, String lv, long lvSize, long used, long metadataSize, long metadataUsed) {}
