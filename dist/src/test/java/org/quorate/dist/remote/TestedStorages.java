package org.quorate.dist.remote;

import static org.awaitility.Awaitility.await;
import static org.quorate.dist.remote.Migrations.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.quorate.testing.ZfsCases;

/** Gives a site a storage of each type that this machine has, named after the type. */
final class TestedStorages {
  private static final String CEPH = System.getProperty("quorate.test.ceph");

  private TestedStorages() {}

  /**
   * Those of a machine of {@code bin/test-storages}, or else what needs no kernel module. The
   * property {@code quorate.test.types} selects some.
   */
  static List<String> types() {
    String selected = System.getProperty("quorate.test.types");
    if (selected != null) {
      return List.of(selected.split(","));
    } else if (!Boolean.getBoolean("quorate.test.host")) {
      return List.of("btrfs");
    } else if (CEPH != null) {
      return List.of("rbd");
    }
    return ZfsCases.hasZfs() ? List.of("zfspool") : List.of("lvm", "lvmthin", "nfs");
  }

  static void add(Site site) throws IOException, InterruptedException {
    for (String type : types()) {
      Files.writeString(
          site.etcPve().resolve("storage.cfg"),
          "\n%s: %s\n\tcontent images,rootdir\n\t%s\n"
              .formatted(type, type, String.join("\n\t", prepare(site, type))),
          StandardOpenOption.APPEND);
    }
  }

  private static List<String> prepare(Site site, String type)
      throws IOException, InterruptedException {
    return switch (type) {
      case "btrfs" -> {
        String script = "truncate -s 4G $0.img && mkfs.btrfs -q $0.img && mount -m $0.img $0";
        program("sh", "-c", script, btrfs(site));
        yield List.of("path " + btrfs(site));
      }
      case "lvm" -> { // shared, so that its volumes are inactive; new ones have a former one's data
        String script =
            "lvcreate -y -l 100%FREE -n former node1 && (yes >/dev/node1/former; udevadm settle)"
                + " && lvremove -y node1/former";
        program("sh", "-c", script);
        yield List.of("vgname node1", "shared 1");
      }
      case "lvmthin" -> List.of("vgname node2", "thinpool data");
      case "nfs" -> List.of("server 127.0.0.1", "export /", "options vers=4.2");
      case "zfspool" -> List.of("pool rpool/node1", "sparse 1");
      case "rbd" -> {
        // Without cephx, the monitor of a busy host refuses some commands with EPERM.
        await().untilAsserted(() -> program("ceph", "osd", "pool", "create", "remote", "1"));
        // Only a manager reports the free space, of which replicas leave a reserve.
        program(
            "sh",
            "-c",
            "mkdir $0 && ceph-mgr --id a --mgr-data $0 --mgr-module-path $0 >/dev/null 2>&1",
            "/run/ceph/mgr");
        await()
            .pollInterval(Duration.ofSeconds(2))
            .until(() -> program("ceph", "df").contains("remote"));
        Files.copy(Path.of(CEPH), site.etcPve().resolve("ceph.conf"));
        yield List.of("pool remote");
      }
      default -> throw new IllegalArgumentException(type);
    };
  }

  private static String btrfs(Site site) {
    return site.directory().resolve("btrfs").toString();
  }

  /** The other types end with their machine. */
  static void remove(Site site) throws IOException, InterruptedException {
    if (types().contains("btrfs")) {
      program("umount", "--lazy", btrfs(site));
    }
  }
}
