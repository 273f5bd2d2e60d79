package org.quorate.ha.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.tree.Batch;
import org.quorate.tree.Tree;

/** On plain files, where a batch is applied change by change, as beside pmxcfs. */
class RecoveryBatchTest {
  private static final NodeName LOST = new NodeName("node1");
  private static final NodeName TARGET = new NodeName("node2");
  private static final List<ServiceId> GUESTS =
      List.of(ServiceId.parse("vm:100"), ServiceId.parse("ct:101"), ServiceId.parse("vm:102"));

  private Tree tree;
  private HaFiles files;

  @BeforeEach
  void threeLockedGuests(@TempDir Path directory) throws IOException {
    tree = new Tree(directory, Tree.LIMIT);
    files = new HaFiles(tree);
    tree.directories("nodes/node1/qemu-server");
    tree.directories("nodes/node1/lxc");
    for (ServiceId guest : GUESTS) {
      tree.write(HaFiles.guestPath(guest, LOST), "lock: backup\nmemory: 96\n");
    }
  }

  @AfterEach
  void close() {
    tree.close();
  }

  private RecoveryBatch movingAll(Batch.Precondition lease) throws IOException {
    RecoveryBatch batch = new RecoveryBatch(files, lease);
    for (ServiceId guest : GUESTS) {
      batch.move(guest, LOST, TARGET);
    }
    return batch;
  }

  @Test
  void nothingIsWrittenUntilTheOrdersAre() throws IOException {
    RecoveryBatch batch = movingAll(Batch.Precondition.NONE);
    assertThat(files.homes().values()).containsOnly(LOST);

    batch.applyWith(ManagerStatus.empty());

    assertThat(tree.exists(HaFiles.MANAGER_STATUS)).isTrue();
    for (ServiceId guest : GUESTS) {
      assertThat(tree.read(HaFiles.guestPath(guest, TARGET))).contains("memory: 96\n");
    }
  }

  @Test
  void aMasterWhoseLeaseEndsMidwayGivesNoOrdersAndItsSuccessorCompletesTheMoves()
      throws IOException {
    AtomicInteger checksLeft = new AtomicInteger(5);
    RecoveryBatch batch =
        movingAll(() -> {
          if (checksLeft.getAndDecrement() <= 0) {
            throw new IOException("lease is over");
          }
        });

    assertThatThrownBy(() -> batch.applyWith(ManagerStatus.empty())).hasMessage("lease is over");
    assertThat(files.homes()).containsOnlyKeys(GUESTS).containsValues(LOST, TARGET);
    assertThat(tree.exists(HaFiles.MANAGER_STATUS)).isFalse();

    movingAll(Batch.Precondition.NONE).applyWith(ManagerStatus.empty());
    assertThat(files.homes().values()).containsOnly(TARGET);
  }
}
