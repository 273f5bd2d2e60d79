package org.quorate.ceph.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * One pool's settings, sorted by name as {@code pveceph pool get} prints them. The maps are Ceph's
 * own JSON.
 *
 * @param targetSize in bytes
 */
@JsonNaming(SnakeCaseStrategy.class)
public record CephPoolSettings(
    @Nullable String application,
    @Nullable List<String> applicationList,
    @Nullable Map<String, JsonNode> autoscaleStatus,
    @Nullable String crushRule,
    boolean fastRead,
    boolean hashpspool,
    int id,
    int minSize,
    String name,
    @JsonProperty("nodeep-scrub") boolean nodeepScrub,
    boolean nodelete,
    boolean nopgchange,
    boolean noscrub,
    boolean nosizechange,
    @Nullable String pgAutoscaleMode,
    int pgNum,
    @Nullable Long pgNumMin,
    @Nullable Long pgpNum,
    int size,
    @Nullable Map<String, JsonNode> statistics,
    @Nullable Long targetSize,
    @Nullable Number targetSizeRatio,
    boolean useGmtHitset,
    boolean writeFadviseDontneed) {}
