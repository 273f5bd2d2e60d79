package org.quorate.ceph.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * A CephFS and its pools.
 *
 * @param dataPool the first of {@code dataPools}
 */
@JsonNaming(SnakeCaseStrategy.class)
public record CephFileSystem(
    String name,
    String metadataPool,
    @Nullable Long metadataPoolId,
    @JsonInclude(Include.NON_EMPTY) List<String> dataPools,
    String dataPool) {}
