package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.dist.remote.Migrations.awaitAbsent;
import static org.quorate.dist.remote.Migrations.awaitEnd;
import static org.quorate.dist.remote.Migrations.cutWhen;
import static org.quorate.dist.remote.Migrations.phases;
import static org.quorate.dist.remote.Migrations.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/**
 * Containers migrate from east to west. Their IDs differ, because both share this host's cgroups.
 */
@Tag(Suite.CONTAINERS)
class RemoteContainerMigrationTest {
  private static final String CREATE =
      " local:vztmpl/busybox.tar.zst --unprivileged 1 --memory 64 ";

  @RegisterExtension static final SharedClusters SHARED = SharedClusters.paired();
  private static final TwoClusters clusters = SHARED.clusters();
  private static final Site east = clusters.east();
  private static final Site west = clusters.west();

  @BeforeAll
  static void start() throws Exception {
    Path templates = Files.createDirectories(east.storage().resolve("template/cache"));
    Files.copy(BusyboxTemplate.archive(), templates.resolve("busybox.tar.zst"));
  }

  @AfterAll
  static void stop() throws IOException {
    for (Site site : List.of(east, west)) {
      for (JsonNode row : site.json("pct list")) {
        var unused = site.attempt("pct stop " + row.path("vmid").asString() + " --skiplock");
      }
    }
  }

  @AfterEach
  void nothingIsLeft() throws IOException {
    awaitEnd(clusters);
  }

  private static Path subvolume(Site site, int vmid, String key) throws IOException {
    String value = site.json("pct config " + vmid).path(key).asString();
    return Path.of(site.run("pvesm path " + value.split(",", -1)[0]).strip());
  }

  private static String describe(Path tree) throws Exception {
    String script =
        "cd \"$1\" && find . -printf '%p %y %U:%G %m %n %l\\n' | sort && getfacl -n dev/file"
            + " && getfattr -d dev/file && cat dev/file";
    return program("sh", "-c", script, "sh", tree.toString());
  }

  @Test
  void filesKeepTheirOwnersAndAttributes() throws Exception {
    east.run(
        "pct create 200"
            + CREATE
            + "--rootfs local:0.05 --mp0 local:0,mp=/data --mp1 local:0.02,mp=/old");
    east.run("pct set 200 --delete mp1");
    Path data = subvolume(east, 200, "mp0");
    String script =
        """
        set -e; cd "$1"; mkdir dev; echo content > dev/file; ln dev/file hard; ln -s /etc/passwd soft
        truncate -s 1G sparse; chown -hR 101000:101001 *; chmod 4750 dev/file
        setfacl -m u:100033:r dev/file; setfattr -n user.note -v kept dev/file
        """;
    program("sh", "-c", script, "sh", data.toString());
    String before = describe(data);
    long sent = west.link().bytes();

    east.run("pct remote-migrate 200 600 west --delete");

    assertThat(describe(subvolume(west, 600, "mp0")))
        .isEqualTo(before)
        .contains("user:100033:r", "kept");
    assertThat(west.link().bytes() - sent).isLessThan(20 << 20);
    assertThat(west.run("pct config 600")).contains("unused0: local:600/").doesNotContain("lock");
    assertThat(west.run("pct status 600")).contains("stopped");
    awaitAbsent(east, 200);
  }

  @Test
  void aRunningContainerIsStartedOnTheSideThatHasIt() throws Exception {
    east.run("pct create 201" + CREATE + "--rootfs local:0.05 --start 1");
    assertThat(east.refusal("pct remote-migrate 201 601 west")).contains("--restart");
    String migrate = "pct remote-migrate 201 601 west --restart --timeout 20";

    west.link().cutAfter(200 << 10);
    assertThat(east.refusal(migrate)).contains("shutting down CT 201", "starting CT 201 again");
    assertThat(east.run("pct status 201")).contains("running");
    clusters.heal();
    awaitEnd(clusters);
    awaitAbsent(west, 601);

    cutWhen(clusters, () -> phases(east).contains("releasing"));
    assertThat(east.refusal(migrate)).contains("cannot run here until");
    assertThat(east.run("pct status 201")).contains("stopped");
    clusters.heal();
    await().until(() -> east.run("pct status 201").contains("running"));
    awaitEnd(clusters);
    awaitAbsent(west, 601);

    await().until(() -> !east.run("quorate operations").contains("guest-restart"));
    east.run(migrate);
    assertThat(west.run("pct status 601")).contains("running");
    assertThat(east.run("pct status 201")).contains("stopped");
    assertThat(east.refusal("pct start 201")).contains("pct unlock 201");
  }

  @Test
  void aFullTargetStorageLeavesTheSource() throws Exception {
    east.run("pct create 202" + CREATE + "--rootfs local:0");
    program(
        "sh",
        "-c",
        "head -c 8M /dev/urandom > \"$1\"/big; chown 100000:100000 \"$1\"/big",
        "sh",
        subvolume(east, 202, "rootfs").toString());
    Path small = Files.createDirectories(west.storage().resolve("images"));
    program("mount", "-t", "tmpfs", "-o", "size=6M", "small", small.toString());
    try {
      assertThat(east.refusal("pct remote-migrate 202 602 west --delete")).contains("no space");
      awaitEnd(clusters);
      assertThat(small).isDirectoryNotContaining(file -> !file.endsWith(".quorate-identity"));
    } finally {
      program("umount", small.toString());
      west.run("pvesm init local --force 1");
    }
    assertThat(east.run("pct config 202")).doesNotContain("lock");
    awaitAbsent(west, 602);
  }
}
