package org.quorate.container.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.ConfigChange;
import org.quorate.model.Message;

class RootOnlyTest {
  private static final String TENANT = "rootfs: local:100/vm-100-disk-0.raw\nunprivileged: 1\n";

  private static List<Message> change(String more, ConfigChange change) {
    return RootOnly.inChange(ContainerConfig.parse(TENANT + more), change);
  }

  private static ConfigChange revert(String key) {
    return new ConfigChange(Map.of(), List.of(), List.of(key), Optional.empty(), false, false);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp0|/etc,mp=/host
          mp0|mp=/host,volume=/etc
          mp0|/dev/sda,mp=/disk
          mp0|local:1,mp=/a,idmap=passthrough
          mp0|/etc,mp=/host,size=invalid
          rootfs|/
          unused0|/etc
          dev0|/dev/kvm
          hookscript|local:snippets/a.sh
          features|nesting=1,keyctl=1
          features|mount=nfs
          """)
  void whatReachesTheHostIsRootsWhereverItStands(String key, String value) {
    String line = key + ": " + value + "\n";
    assertThat(RootOnly.inOptions(Map.of(key, value))).singleElement().asString().startsWith(key);
    assertThat(change("", ConfigChange.set(Map.of(key, value)))).hasSize(1);
    assertThat(
            RootOnly.inChange(
                ContainerConfig.parse("unprivileged: 1\n" + line), ConfigChange.delete(key)))
        .hasSize(1);
    assertThat(change("[pve:pending]\n" + line, revert(key))).hasSize(1);
    for (String section : List.of("", "[pve:pending]\n", "[snap]\n")) {
      assertThat(RootOnly.inConfig(ContainerConfig.parse(section + line))).hasSize(1);
    }
  }

  @Test
  void volumesLimitsAndNestingAreNotRoots() {
    Map<String, String> options =
        Map.of(
            "mp0",
            "local:8,mp=/data",
            "features",
            "nesting=1,keyctl=0",
            "memory",
            "64",
            "env",
            "A=b");
    assertThat(RootOnly.inOptions(options)).isEmpty();
    assertThat(change("dev0: /dev/kvm\nlxc.cap.drop:\n", ConfigChange.set(options))).isEmpty();
  }

  @Test
  void nestingMayBeSwitchedBesideRootsFeaturesUnlessPrivileged() {
    ConfigChange nesting = ConfigChange.set(Map.of("features", "fuse=1,nesting=1"));
    assertThat(change("features: fuse=1\n", nesting)).isEmpty();
    assertThat(change("features: fuse=1\n", ConfigChange.set(Map.of("features", "")))).isNotEmpty();
    assertThat(RootOnly.inChange(ContainerConfig.parse("features: fuse=1\n"), nesting))
        .isNotEmpty();
  }

  @Test
  void aRemovalByRootCannotBeUndoneByOthers() {
    assertThat(change("features: fuse=1\n[pve:pending]\ndelete: features\n", revert("features")))
        .isNotEmpty();
    assertThat(change("mp0: /etc,mp=/host\n[pve:pending]\ndelete: mp0\n", revert("mp0")))
        .isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lxc.hook.pre-start: /bin/id", " LXC.hook.pre-start = /bin/id",
            "lxc.environment.runtime: SECRET_OF_HOST",
        "[snap]\nlxc.mount.entry: / host none bind", "[pve:pending]\nlxc.cap.drop:",
            "[damaged header]\nmp0: /,mp=/host"
      })
  void rawAndUnreadableLinesOfAnArchiveAreRoots(String lines) {
    assertThat(RootOnly.inConfig(ContainerConfig.parse(TENANT + lines + "\n"))).isNotEmpty();
  }

  @Test
  void theLinesOfAnOciImageAreNotRoots() {
    String lines =
        "lxc.environment.runtime: A=b\nlxc.init.cwd: /app\nlxc.init.uid: 101\nlxc.signal.halt: SIGQUIT\n";
    assertThat(RootOnly.inConfig(ContainerConfig.parse(TENANT + lines))).isEmpty();
  }

  @Test
  void aContainerIsPrivilegedIfAStartOrARollbackMakesItSo() {
    assertThat(RootOnly.createsPrivileged(Map.of())).isFalse();
    assertThat(RootOnly.createsPrivileged(Map.of("unprivileged", " no "))).isTrue();
    assertThat(RootOnly.isPrivileged(ContainerConfig.parse(TENANT))).isFalse();
    for (String more : List.of("[pve:pending]\ndelete: unprivileged\n", "[snap]\nmemory: 64\n")) {
      assertThat(RootOnly.isPrivileged(ContainerConfig.parse(TENANT + more))).isTrue();
    }
  }
}
