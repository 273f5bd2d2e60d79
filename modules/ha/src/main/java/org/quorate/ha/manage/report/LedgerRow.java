package org.quorate.ha.manage.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.files.LedgerFile;
import org.quorate.model.NodeName;

/**
 * A node's fencing ledger.
 *
 * @param history the evidence of each earlier loss
 */
public record LedgerRow(
    NodeName node,
    boolean member,
    List<LedgerEvidence> evidence,
    @Nullable LedgerProof proven,
    List<List<LedgerEvidence>> history) {
  public record LedgerEvidence(
      String kind,
      @JsonProperty("at_ms") long atMs,
      @JsonProperty("since_loss_ms") long sinceLossMs,
      String by,
      String detail) {}

  public record LedgerProof(
      String proof,
      @JsonProperty("at_ms") long atMs,
      @JsonProperty("since_loss_ms") long sinceLossMs,
      String by) {}

  static LedgerRow of(LedgerFile file, boolean member) {
    LedgerFile.Proven proven = file.proven();
    return new LedgerRow(
        file.node(),
        member,
        rows(file.open()),
        proven == null
            ? null
            : new LedgerProof(proven.proof(), proven.wallMs(), proven.sinceLossMs(), proven.by()),
        file.history().stream().map(LedgerRow::rows).toList());
  }

  private static List<LedgerEvidence> rows(List<LedgerFile.Entry> entries) {
    return entries.stream()
        .map(one ->
            new LedgerEvidence(one.kind(), one.wallMs(), one.sinceLossMs(), one.by(), one.detail()))
        .toList();
  }
}
