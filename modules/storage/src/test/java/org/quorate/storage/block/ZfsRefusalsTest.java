package org.quorate.storage.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.testing.ShellScript.sh;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.storage.DiskSize;
import org.quorate.testing.NeedsZfs;
import org.quorate.testing.Suite;

/** Refusals of the real ZFS. Runs in the machine of {@code bin/test-storages --zfs}. */
@Tag(Suite.KERNEL_STORAGE)
@EnabledIfSystemProperty(named = "quorate.test.host", matches = "true")
class ZfsRefusalsTest {
  @TempDir Path dir;

  /** Each call has its own runner, and so does not wait for the next attempt. */
  private static String query() throws IOException {
    return ZfsImport.query(ProgramRunner.REAL::run, "foreign", List.of("zfs", "list", "foreign"));
  }

  @Test
  @NeedsZfs
  void aPoolIsImportedOnlyAfterItsHostHasExportedIt() throws Exception {
    String loop = sh(dir, "truncate -s 80M disk; losetup --find --show disk");
    try {
      sh(
          dir,
          "loop="
              + loop
              + "\n"
              + """
              hostid=/sys/module/spl/parameters/spl_hostid
              trap "echo $(<$hostid) >$hostid" EXIT
              echo 4711 >$hostid
              zpool create -m none -o cachefile=none foreign $loop
              zpool sync foreign; cp disk active
              zpool export foreign; cp disk exported
              """);
      String write = "dd bs=1M conv=fsync of=" + loop + " if=";
      sh(dir, write + "active");
      assertThatThrownBy(ZfsRefusalsTest::query)
          .hasMessageContainingAll("'foreign' is not imported", "another system");
      sh(dir, write + "exported");
      assertThat(query()).contains("foreign");
    } finally {
      sh(dir, "zpool destroy foreign || true; losetup --detach " + loop);
    }
  }

  @Test
  @NeedsZfs
  void aLostMarkOrATruncatedStreamGivesNoListOfChanges() throws Exception {
    DiskSize size = new DiskSize(4 << 20);
    ZfsChanges changes = new ZfsChanges(ProgramRunner.REAL, "rpool/changes");
    sh(dir, "zfs create -V 4M -o volmode=none rpool/changes");
    try {
      changes.mark("first");
      assertThat(changes.since("first", size).cardinality()).isZero();
      changes.forget("first");
      assertThatThrownBy(() -> changes.since("first", size))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("incomplete");

      sh(dir, "zfs snapshot rpool/changes@all; zfs send rpool/changes@all >stream");
      sh(dir, "head -c -1 stream | zstream dump -v >dump 2>&1 || true; grep BEGIN dump");
      try (BufferedReader dump = Files.newBufferedReader(dir.resolve("dump"))) {
        assertThatThrownBy(() -> ZfsChanges.parts(dump, size)).hasMessageContaining("incomplete");
      }
    } finally {
      sh(dir, "zfs destroy -r rpool/changes");
    }
  }
}
