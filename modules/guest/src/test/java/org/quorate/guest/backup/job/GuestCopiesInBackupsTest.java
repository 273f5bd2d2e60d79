package org.quorate.guest.backup.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.remote.TestCopies;
import org.quorate.model.tree.Tree;

class TestCopiesInBackupsTest {
  @Test
  void aJobForAllGuestsLeavesOutOnlyTheCopiesOfCurrentTests(@TempDir Path root) throws IOException {
    Tree tree = new Tree(root, Tree.LIMIT);
    tree.directories("nodes/node1/qemu-server");
    tree.directories("recovery");
    tree.write(
        "nodes/node1/qemu-server/100.conf", "tags: db;" + TestCopies.tag("0123456789ab") + "\n");
    tree.write(
        "nodes/node1/qemu-server/101.conf", "tags: " + TestCopies.tag("ba9876543210") + "\n");
    tree.write(TestCopies.FILE, "{\"tests\":[{\"id\":\"0123456789ab\"}]}");
    tree.write("jobs.cfg", "vzdump: all\n\tschedule daily\n\tall 1\n");
    BackupCoverage jobs = new BackupCoverage(BackupJobList.of(tree), _ -> List.of());

    assertThat(
            Stream.of(100, 101)
                .filter(
                    id -> jobs.selects(jobs.all().getFirst(), new VmId(id), new NodeName("node1"))))
        .containsExactly(101);
  }
}
