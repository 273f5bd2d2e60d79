package org.quorate.cli.pveceph;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.annotation.JsonNaming;

/** The part of {@code ceph status} that {@code pveceph status} prints. */
@JsonNaming(SnakeCaseStrategy.class)
record CephSummary(
    String fsid,
    Checks health,
    List<String> quorumNames,
    MonMap monmap,
    MgrMap mgrmap,
    OsdMap osdmap,
    PgMap pgmap) {
  record Checks(String status, Map<String, Check> checks) {}

  record Check(Summary summary) {}

  record Summary(String message) {}

  @JsonNaming(SnakeCaseStrategy.class)
  record MonMap(int numMons) {}

  @JsonNaming(SnakeCaseStrategy.class)
  record MgrMap(boolean available, int numStandbys) {}

  @JsonNaming(SnakeCaseStrategy.class)
  record OsdMap(int numOsds, int numUpOsds, int numInOsds) {}

  @JsonNaming(SnakeCaseStrategy.class)
  record PgMap(
      int numPools,
      int numPgs,
      @Nullable Long bytesUsed,
      @Nullable Long bytesAvail,
      @Nullable Long bytesTotal,
      List<PgState> pgsByState) {
    PgMap {
      pgsByState = requireNonNullElse(pgsByState, List.of());
    }
  }

  @JsonNaming(SnakeCaseStrategy.class)
  record PgState(String stateName, int count) {}
}
