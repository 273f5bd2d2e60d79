package org.quorate.container.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.container.lifecycle.ContainerHost.CT;
import static org.quorate.container.lifecycle.ContainerHost.LIMIT;
import static org.quorate.container.lifecycle.ContainerHost.NET;
import static org.quorate.container.lifecycle.ContainerHost.run;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.containment.container.ContainerHold;
import org.quorate.containment.container.VolumeRecords;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.OperationGuard;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.testing.Suite;

/** A real container that is held, with a new daemon for each step. */
@Tag(Suite.CONTAINERS)
class HeldContainerTest {
  private static final ServiceId GUEST = GuestType.CONTAINER.service(CT);
  private static final String ADDRESS = "198.51.100.7";
  private static final String SETTINGS = "ip -4 address; ip route";
  private static final Path PORT = Path.of("/sys/class/net/veth100i0");

  @TempDir Path dir;
  private ContainerHost host;
  private HoldRecords holds;
  private Path image;

  @BeforeEach
  void aContainerWritesToADirectoryAndToADeletedFileInAnImage() throws Exception {
    host = new ContainerHost(dir);
    holds = new HoldRecords(host.wiring.paths.run().resolveSibling(HoldRecords.NAME));
    image = Files.createDirectories(dir.resolve("files/images/100")).resolve("vm-100-disk-1.raw");
    run(
        "mkfs.ext4",
        "-q",
        "-O",
        "mmp",
        "-E",
        "mmp_update_interval=1,root_owner=100000:100000",
        image.toString(),
        "16M");
    host.start(
        "unprivileged: 1",
        "mp0: files:100/vm-100-disk-1.raw,mp=/data",
        NET + ",rate=10,host-managed=1,gw=198.51.100.1,ip=" + ADDRESS + "/24");
    host.inside(
        "exec 3>/data/deleted; rm /data/deleted; : >/beats; setsid sh -c 'while sleep 0.05; do echo >&3; echo >>/beats; done' </dev/null >/dev/null 2>&1 &");
    await().atMost(LIMIT).until(() -> beats() > 0 && answers());
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    host.close();
  }

  private ContainerHold hold() {
    return new ContainerHold(
        ContainerCgroup.ROOT, new VolumeRecords(host.wiring.paths.run().resolve("volumes")), holds);
  }

  private void holdAndDrain() throws Exception {
    holds.begin(GUEST);
    hold().suspend(CT, LIMIT);
    hold().drain(CT);
    hold().suspend(CT, LIMIT);
  }

  private void resume() throws Exception {
    hold().release(CT);
    hold().finish(CT);
    hold().finish(CT);
    var unused = holds.end(GUEST, "");
  }

  private long beats() throws IOException {
    return Files.size(host.root().resolve("beats"));
  }

  private static boolean answers() throws IOException {
    return InetAddress.ofLiteral(ADDRESS).isReachable(1200);
  }

  @Test
  void anOperationWaitsUntilItIsKilledAndIsThenRevoked() throws Exception {
    var config = host.wiring.store.require(CT);
    try (var lock = host.wiring.run.locker.lock(CT)) {
      holdAndDrain();
      assertThat(OperationGuard.mustWait()).isTrue();
      host.wiring.run.stop.killHeld(CT);
      assertThatThrownBy(() -> host.wiring.store.write(CT, config))
          .isInstanceOf(OperationGuard.Revoked.class);
    }
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void itIsSilentUntilItResumesAndThenAnnouncesItself() throws Exception {
    await().atMost(LIMIT).until(() -> !host.inside("ip address").contains("tentative"));
    String settings = host.inside(SETTINGS);
    String linkLocal = "fe80::ff:fe00:100";
    String carrierChanges = Files.readString(PORT.resolve("carrier_changes"));
    holdAndDrain();
    long beats = beats();
    host.wiring.run.processes.cgroup(CT).thaw();
    assertThat(answers()).isFalse();
    assertThat(beats()).isEqualTo(beats);
    assertThat(hold().runs(CT)).isTrue();
    run("ip", "ntable", "change", "name", "arp_cache", "dev", "ctbr0", "locktime", "0");
    for (String address : List.of(ADDRESS, linkLocal)) {
      run(
          "ip",
          "neigh",
          "replace",
          address,
          "dev",
          "ctbr0",
          "lladdr",
          "02:00:00:00:09:09",
          "nud",
          "stale");
    }

    resume();

    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(run("ip", "neigh", "show", "dev", "ctbr0"))
                .contains(
                    ADDRESS + " lladdr 02:00:00:00:01:00",
                    linkLocal + " lladdr 02:00:00:00:01:00"));
    await().atMost(LIMIT).until(() -> beats() > beats + 1 && answers());
    assertThat(host.inside(SETTINGS)).isEqualTo(settings);
    assertThat(PORT.resolve("carrier_changes")).hasContent(carrierChanges);
  }

  @Test
  void withSpanningTreeItsLinkGoesDown() throws Exception {
    String settings = host.inside(SETTINGS);
    run("ip", "link", "set", "ctbr0", "type", "bridge", "stp_state", "1", "forward_delay", "200");
    holdAndDrain();
    assertThat(answers()).isFalse();

    resume();

    await().atMost(LIMIT).until(HeldContainerTest::answers);
    assertThat(host.inside(SETTINGS)).isEqualTo(settings);
  }

  @Test
  void aStopWritesNothing() throws Exception {
    holdAndDrain();
    String drained = run("cksum", image.toString());
    assertThat(answers()).isFalse();

    host.driver.stop(CT, true, host);

    host.assertStopped();
    assertThat(run("cksum", image.toString())).isEqualTo(drained);
    resume(); // no error for a container that has ended
  }

  @Test
  @Tag(Suite.KERNEL_CONTAINERS)
  void aStopEndsAnOperationThatWaitsForAFrozenVolume() throws Exception {
    Path volume = host.wiring.mounts.mounted(CT, "mp0").orElseThrow().mount();
    CountDownLatch locked = new CountDownLatch(1);
    CountDownLatch held = new CountDownLatch(1);
    var operation =
        new FutureTask<>(() -> {
          try (var _ = host.wiring.run.locker.lock(CT)) {
            locked.countDown();
            held.await();
            return Files.writeString(volume.resolve("late"), "never written");
          }
        });
    Thread.ofPlatform().daemon().start(operation);
    await().atMost(LIMIT).until(() -> locked.getCount() == 0);
    holdAndDrain();
    String drained = run("cksum", image.toString());
    held.countDown();

    host.driver.stop(CT, false, host);

    host.assertStopped();
    assertThatThrownBy(operation::get).hasCauseInstanceOf(IOException.class);
    assertThat(run("cksum", image.toString())).isEqualTo(drained);
    assertThatThrownBy(() -> host.driver.start(CT, StartOptions.DEFAULT, host))
        .hasMessageContaining("is held");
  }

  @Test
  void itStartsAgainAfterItWasDiscarded() throws Exception {
    holdAndDrain();
    ContainerCgroup cgroup = ContainerCgroup.of(CT);
    cgroup.kill();
    host.wiring.mounts.discardIfHeld(CT);
    assertThat(cgroup.awaitEmpty(LIMIT)).isTrue();
    host.wiring.mounts.releaseAll(CT);
    var unused = holds.end(GUEST, "discarded");
    run("tune2fs", "-f", "-E", "clear_mmp", image.toString());

    host.driver.start(CT, StartOptions.DEFAULT, host);

    await().atMost(LIMIT).until(HeldContainerTest::answers);
  }
}
