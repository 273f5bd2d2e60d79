package org.quorate.guest.migration.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.migration.MigrationId;
import org.quorate.guest.migration.files.MigrationRecords.Mark;
import org.quorate.guest.qemu.RunFiles;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;

/** What a daemon leaves for the one that comes after it. */
class MigrationRecordsTest {
  private static final VmId VM = new VmId(100);
  private static final Mark MARK = new Mark(new NodeName("node2"), MigrationId.of(7));

  @TempDir Path dir;

  @Test
  void aMarkIsFoundAgainAndRemoved() throws IOException {
    MigrationRecords marks =
        new MigrationRecords(Journal.in(dir), new RunFiles(dir.resolve("run").toString()));
    assertThat(marks.allIncoming()).isEmpty();
    marks.writeIncoming(VM, MARK);
    assertThat(marks.incoming(VM)).contains(MARK);
    assertThat(marks.outgoing(VM)).isEmpty();
    assertThat(dir.resolve("run/100.incoming")).as("for quorate-ha").isEmptyFile();
    Files.writeString(dir.resolve("run-operations/migration-incoming.102.json"), "what is this");
    Files.writeString(dir.resolve("run/101.incoming"), "what is this");
    assertThat(marks.allIncoming()).isEqualTo(Map.of(VM, MARK));
    marks.removeIncoming(VM);
    assertThat(marks.incoming(VM)).isEmpty();
    assertThat(dir.resolve("run/100.incoming")).doesNotExist();
  }
}
