package org.quorate.preflight.forecast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.container.lifecycle.ContainerHost.CT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.lifecycle.ContainerHost;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartOptions;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.SharedData;
import org.quorate.testing.Suite;

/** Configurations as people have published them, in {@code ../shared}. */
@Tag(Suite.CONTAINERS)
class PublishedContainersTest {
  @TempDir Path dir;
  private ContainerHost host;

  @BeforeEach
  void aNode() throws Exception {
    host = new ContainerHost(dir);
  }

  @AfterEach
  void nothingIsLeft() throws Exception {
    host.close();
  }

  private static SortedMap<String, ContainerConfig> published() throws IOException {
    SortedMap<String, ContainerConfig> all = new TreeMap<>();
    try (Stream<Path> files = Files.list(SharedData.path("ct-configs"))) {
      for (Path file : files.toList()) {
        all.put(
            file.getFileName().toString(),
            ContainerConfig.parse(Files.readString(file).replace("vmbr0", "ctbr0")));
      }
    }
    assertThat(all).isNotEmpty();
    return all;
  }

  @Test
  void eachNamesTheStorageOrVolumeThatThisHostLacks() throws Exception {
    for (var file : published().entrySet()) {
      var root = file.getValue().rootfs().flatMap(MountPoint::volume).orElseThrow();
      host.wiring.store.write(CT, file.getValue().without("hookscript"));
      assertThat(host.driver.startObstacles(CT))
          .as(file.getKey())
          .anyMatch(obstacle -> obstacle.concerns(root));
      assertThatThrownBy(
              () -> host.driver.start(CT, StartOptions.DEFAULT.withIgnoreLock(true), host),
              file.getKey())
          .hasMessageContaining(
              file.getValue().isTemplate() ? "is a template" : root.storage().toString());
      host.assertStopped();
    }
  }

  /** With busybox as its root, and a directory of this host for each other volume. */
  private ContainerConfig onThisHost(ContainerConfig published) throws Exception {
    ContainerConfig config =
        published.without("template").without("lock").without("entrypoint").without("hookscript");
    for (MountPoint mount : config.mountPoints()) {
      String directory = Files.createTempDirectory(dir, mount.key()).toString();
      config =
          mount.isRoot()
              ? config.with(mount.key(), ContainerHost.ROOTFS)
              : config.with(
                  mount.key(),
                  directory + ",mp=" + mount.path() + (mount.readOnly() ? ",ro=1" : ""));
    }
    host.removeRoot();
    host.install(BusyboxTemplate.archive(), config);
    return config;
  }

  @Test
  void givenItsVolumesEachStartsOrNamesWhatElseIsMissing() throws Exception {
    int started = 0;
    for (var file : published().entrySet()) {
      ContainerConfig config = onThisHost(file.getValue());
      host.wiring.store.write(CT, config);
      List<StartObstacle> obstacles = host.driver.startObstacles(CT);
      StartForecast forecast = StartForecast.of(CT, config);
      assertThat(forecast.obstacles()).as(file.getKey()).isEmpty();
      assertThat(obstacles)
          .as("quorate preflight names what %s needs of a host", file.getKey())
          .allMatch(obstacle ->
              obstacle.name().equals("lxc.idmap")
                  || obstacle.kind() == StartObstacle.Kind.BRIDGE
                  || forecast.needs().stream()
                      .anyMatch(need -> obstacle.text().contains("'" + need.path() + "'")));
      if (obstacles.isEmpty()) {
        host.driver.start(CT, StartOptions.DEFAULT, host);
        assertThat(host.inside("hostname")).as(file.getKey()).isEqualTo(config.hostname(CT));
        host.driver.stop(CT, false, host);
        started++;
      } else {
        assertThatThrownBy(() -> host.driver.start(CT, StartOptions.DEFAULT, host), file.getKey())
            .hasMessage("cannot start CT 100: " + StartObstacle.text(obstacles));
      }
      host.assertStopped();
    }
    assertThat(started).as("most need no special hardware").isGreaterThan(published().size() / 2);
  }
}
