package org.quorate.api.lxc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.api.lxc.ContainerNode.ADMIN;
import static org.quorate.api.lxc.ContainerNode.ROOT;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.LateStops;
import org.quorate.api.Request;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.console.ConsoleBackend;
import org.quorate.api.console.NodeConsoles;
import org.quorate.model.ServiceId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.VolumeId;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/** A real container, managed through the methods by a user who is not root. */
@Tag(Suite.CONTAINERS)
class RunningContainerMethodsTest {
  private static final String PASSWORD = "CANARY-password";

  @TempDir Path directory;
  private ContainerNode node;
  private boolean destroyed;

  @BeforeEach
  void aRunningContainer() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    node = new ContainerNode(directory);
    Files.copy(
        BusyboxTemplate.archive(),
        Files.createDirectories(node.store.resolve("template/cache")).resolve("busybox.tar.zst"));
    assertThat(
            node.run(
                ADMIN,
                "POST",
                "vmid=100",
                "ostemplate=local:vztmpl/busybox.tar.zst",
                "hostname=web",
                "rootfs=0.05",
                "memory=64",
                "cmode=shell",
                "net0=name=eth0",
                "password=" + PASSWORD,
                "start=1"))
        .isEqualTo("vzcreate");
  }

  @AfterEach
  void destroy() {
    if (!destroyed) {
      assertThat(node.run(ADMIN, "DELETE /100", "force=1", "purge=1")).isEqualTo("vzdestroy");
    }
    assertThat(node.file(100)).doesNotExist();
  }

  @Test
  void itIsSuspendedRebootedAndShutDown() {
    JsonNode status = node.get("/100/status/current");
    assertThat(status.path("status").asString()).isEqualTo("running");
    assertThat(status.path("disk").asLong()).isPositive();
    assertThat(node.get("/100/interfaces").findValuesAsString("name"))
        .containsExactlyInAnyOrder("lo", "eth0");
    assertThat(node.refusal(ADMIN, "POST /100/status/start")).contains("already running");
    assertThat(node.refusal(ADMIN, "DELETE /100")).contains("running");
    assertThat(node.log + " " + node.get("/100/config")).doesNotContain(PASSWORD);

    node.run(ADMIN, "POST /100/status/suspend");
    assertThat(node.refusal(ADMIN, "POST /100/termproxy")).contains("suspended");
    node.run(ADMIN, "POST /100/status/resume");
    node.run(ADMIN, "POST /100/status/reboot");
    assertThat(node.get("/100/status/current").path("pid")).isNotEqualTo(status.path("pid"));
    assertThat(node.run(ADMIN, "POST /100/status/shutdown")).isEqualTo("vzshutdown");
    assertThat(node.get("/100/status/current").path("status").asString()).isEqualTo("stopped");
  }

  @Test
  void aStartOrDestructionWaitsForAStopThatWasAccepted() {
    Tasks late = new LateStops(new TasksAtOnce(ContainerNode.NODE, node.log));
    node.call(late, ADMIN, "POST /100/status/stop");
    node.call(late, ADMIN, "POST /100/status/start");
    assertThat(node.get("/100/status/current").path("status").asString()).isEqualTo("running");

    node.call(late, ADMIN, "POST /100/status/stop");
    node.call(late, ADMIN, "DELETE /100");
    assertThat(node.log).last().isEqualTo("TASK OK");
    destroyed = true;
  }

  @Test
  void itsTerminalRunsAShellInside() throws Exception {
    Tasks idle =
        (type, id, user, body) -> new Upid(ContainerNode.NODE, 1, 1, 1, type, id, user.toString());
    Map<?, ?> offer = (Map<?, ?>) node.call(idle, ADMIN, "POST /100/termproxy");
    Map<String, String> ticket =
        Map.of("port", offer.get("port").toString(), "vncticket", offer.get("ticket").toString());
    Caller caller = new Caller(UserId.parse(ADMIN), "127.0.0.1", null, null, false);
    NodeConsoles consoles =
        new NodeConsoles(
            ContainerNode.NODE,
            node.consoles,
            (other, request) -> {
              throw new IOException("no other node");
            });
    assertThatThrownBy(() ->
            consoles.open(
                new Request(Verb.GET, "/nodes/node1/qemu/100/vncwebsocket", ticket, caller)))
        .isInstanceOf(ApiException.class);

    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    try (ConsoleBackend terminal =
        consoles.open(new Request(Verb.GET, "/nodes/node1/lxc/100/vncwebsocket", ticket, caller))) {
      FutureTask<Boolean> session =
          new FutureTask<>(() -> {
            terminal.receive(shown::writeBytes);
            return true;
          });
      Thread.ofPlatform().daemon().start(session);
      terminal.send(
          (ADMIN + ":" + offer.get("ticket") + "\n").getBytes(StandardCharsets.UTF_8),
          shown::writeBytes);
      await().until(() -> shown.toString(StandardCharsets.UTF_8), text -> text.contains("# "));
      String line = "echo in-$(hostname); exit\n";
      terminal.send(
          ("0:" + line.length() + ":" + line).getBytes(StandardCharsets.UTF_8), shown::writeBytes);
      await().until(session::isDone);
    }
    assertThat(shown.toString(StandardCharsets.UTF_8)).startsWith("OK").contains("in-web");
  }

  @Test
  void itIsClonedAndTheCloneBecomesATemplate() {
    node.run(ADMIN, "POST /100/status/stop");
    assertThat(node.get("/100/feature", "feature=copy").path("hasFeature").asInt()).isOne();
    assertThat(node.run(ADMIN, "POST /100/clone", "newid=101", "hostname=copy"))
        .isEqualTo("vzclone");
    assertThat(node.call(ADMIN, "POST /101/template")).isNull();
    assertThat(node.get("/101/config").toString())
        .contains("\"template\":1", "\"hostname\":\"copy\"");
  }

  @Test
  void itsVolumesAreResizedMountedCheckedAndReassigned() {
    assertThat(node.call(ADMIN, "PUT /100/config", "mp0=local:0.02,mp=/data")).isNull();
    assertThat(node.get("/100/quorate/df").findValuesAsString("path"))
        .containsExactly("/", "/data");
    node.run(ADMIN, "POST /100/status/stop");
    assertThat(node.run(ROOT, "POST /100/quorate/mount")).isEqualTo("vzmount");
    assertThat(node.get("/100/config").path("lock").asString()).isEqualTo("mounted");
    node.run(ROOT, "POST /100/quorate/unmount");
    assertThat(node.run(ADMIN, "PUT /100/resize", "disk=mp0", "size=64M")).isEqualTo("resize");
    node.run(ROOT, "POST /100/quorate/fsck", "device=mp0");

    node.run(ADMIN, "POST", "vmid=101", "ostemplate=local:vztmpl/busybox.tar.zst", "rootfs=0");
    node.run(ADMIN, "POST /100/move_volume", "volume=mp0", "target-vmid=101", "target-volume=mp3");
    assertThat(node.get("/101/config").path("mp3").asString()).contains("vm-101-disk", "size=64M");
    assertThat(node.get("/100/config").has("mp0")).isFalse();
  }

  @Test
  void aBackupIsRestoredAndStarted() throws Exception {
    Path content = Files.createDirectories(directory.resolve("content"));
    String backup =
        node.backup(
            "hostname: saved\nostype: unmanaged\nrootfs: gone:100/vm-100-disk-0.raw,size=64M\nunprivileged: 1\n");
    String archive = node.guests.backups.containerRestores.file(VolumeId.parse(backup)).toString();
    assertThat(
            new ProcessBuilder(
                    "tar", "-xf", BusyboxTemplate.archive().toString(), "-C", content.toString())
                .start()
                .waitFor())
        .isZero();
    assertThat(
            new ProcessBuilder(
                    "tar", "-rf", archive, "--exclude=./etc/vzdump", "-C", content.toString(), ".")
                .start()
                .waitFor())
        .isZero();

    node.run(ADMIN, "POST /100/status/stop");
    assertThat(
            node.run(
                ADMIN,
                "POST",
                "vmid=100",
                "ostemplate=" + backup,
                "restore=1",
                "force=1",
                "memory=32",
                "start=1"))
        .isEqualTo("vzrestore");
    assertThat(node.get("/100/status/current").toString())
        .contains("\"running\"", "\"saved\"", "\"maxmem\":33554432");

    node.run(ADMIN, "POST /100/status/stop");
    node.managed.add(ServiceId.parse("ct:100"));
    node.run(ADMIN, "POST", "vmid=100", "ostemplate=" + backup, "restore=1", "force=1", "start=1");
    assertThat(node.requests).containsExactly("request [ct:100, STARTED]");
    assertThat(node.get("/100/status/current").path("status").asString()).isEqualTo("stopped");
  }
}
