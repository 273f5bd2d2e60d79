package org.quorate.ceph.status;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * A row of the list of pools.
 *
 * @param type replicated or erasure
 * @param percentUsed a fraction, from 0 to 1
 */
@JsonNaming(SnakeCaseStrategy.class)
public record CephPool(
    int pool,
    String poolName,
    int size,
    int minSize,
    int pgNum,
    @Nullable String pgAutoscaleMode,
    int crushRule,
    String crushRuleName,
    String type,
    Map<String, JsonNode> applicationMetadata,
    long bytesUsed,
    double percentUsed) {}
