package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.dist.remote.Syncs.sent;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** A running container is replicated from east to west. */
@Tag(Suite.CONTAINERS)
class RemoteContainerSyncTest {
  @TempDir Path directory;

  @Test
  void itSendsItsChangesAndItsCopyHasThem() throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (TwoClusters clusters = TwoClusters.paired(directory)) {
      Site east = clusters.east();
      Site west = clusters.west();
      Path templates = Files.createDirectories(east.storage().resolve("template/cache"));
      Files.copy(BusyboxTemplate.archive(), templates.resolve("busybox.tar.zst"));
      Path note = Files.writeString(directory.resolve("note"), "written while it ran");
      east.run(
          "pct create 210 local:vztmpl/busybox.tar.zst --unprivileged 1 --memory 64"
              + " --rootfs local:0.05 --mp0 local:0,mp=/data,replicate=0 --start 1");
      try {
        long full = sent(east.run("quorate remote sync 210 west"));
        east.run("pct push 210 " + note + " /note");
        assertThat(sent(east.run("quorate remote sync 210 west"))).isLessThan(full);
      } finally {
        east.run("pct stop 210");
      }

      int copy = Syncs.copyOfNewest(west, "pct", 210);
      assertThat(west.run("pct config " + copy)).doesNotContain("mp0");
      assertThat(west.run("pct start " + copy)).doesNotContain("multi-mount");
      try {
        west.run("pct pull " + copy + " /note " + directory.resolve("pulled"));
      } finally {
        west.run("pct stop " + copy);
      }
      assertThat(directory.resolve("pulled")).hasSameTextualContentAs(note);

      east.run("quorate recovery create db --remote west --guests 210");
      east.run("quorate recovery switchover db");
      assertThat(east.refusal("pct mount 210")).contains("is locked");
      west.run("quorate recovery failback db");
      assertThat(east.run("pct config 210")).contains("mp0").doesNotContain("lock");
    }
  }
}
