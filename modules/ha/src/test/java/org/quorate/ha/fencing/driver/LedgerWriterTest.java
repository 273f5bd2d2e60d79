package org.quorate.ha.fencing.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.fencing.ledger.FencePolicy;
import org.quorate.fencing.ledger.Ledger;
import org.quorate.fencing.ledger.LedgerInput;
import org.quorate.fencing.ledger.LedgerMachine;
import org.quorate.fencing.ledger.Timestamp;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.model.NodeName;
import org.quorate.tree.Tree;

class LedgerWriterTest {
  private static final NodeName SELF = new NodeName("node1");
  private static final NodeName LOST = new NodeName("node2");
  private static final Ledger OPEN =
      new LedgerMachine(SELF, FencePolicy.DEFAULT)
          .step(
              Ledger.of(LOST), new LedgerInput.View(true, false, false, false), new Timestamp(1, 1))
          .ledger();

  @TempDir Path dir;

  @Test
  void whatIsGatheredIsWrittenAlsoWhenNothingFollows() {
    try (Tree tree = new Tree(dir, Tree.LIMIT);
        LedgerWriter writer = new LedgerWriter(new HaFiles(tree), SELF)) {
      writer.gather(OPEN, Set.of());
      await()
          .untilAsserted(() ->
              assertThat(new HaFiles(tree).ledger(LOST).open())
                  .extracting(LedgerFile.Entry::kind)
                  .containsExactly("membership-lost"));
    }
  }

  @Test
  void whatIsGatheredComesBeforeTheNodesReturn() {
    try (Tree tree = new Tree(dir, Tree.LIMIT);
        LedgerWriter writer = new LedgerWriter(new HaFiles(tree), SELF)) {
      writer.gather(OPEN, Set.of());
      writer.closed(LOST, OPEN.evidence());
      await().untilAsserted(() -> assertThat(new HaFiles(tree).ledger(LOST).history()).hasSize(1));
    }
  }
}
