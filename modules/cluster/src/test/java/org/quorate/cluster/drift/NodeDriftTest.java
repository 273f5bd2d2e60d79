package org.quorate.cluster.drift;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.corosync.conf.ConfKeys;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

class NodeDriftTest {
  private static final NodeName NODE = new NodeName("a");
  private static final String SHARED = "etc/pve/corosync.conf";
  private static final String LOCAL = "etc/corosync/corosync.conf";
  private static final CorosyncConf CONF =
      CorosyncConf.create(
          NewCluster.of("demo", NODE, new TreeMap<>(Map.of(0, new LinkAddress("10.0.0.1")))));

  @TempDir Path root;
  private final Map<String, String> running = new HashMap<>(ConfKeys.of(CONF));
  private long nowNs;
  private Optional<?> clusterState = Optional.of(1);
  private NodeDrift drift;

  @BeforeEach
  void everythingIsInEffect() throws Exception {
    write(SHARED, CONF.text());
    write(LOCAL, CONF.text());
    link("proc/self/ns/pid", "host");
    running.put("nodelist.local_node_pos", "0");
    running.put("totem.interface.0.bindnetaddr", "10.0.0.1");
    drift =
        new NodeDrift(
            root, conf -> verdict(conf).map(Message::verbatim), () -> running, () -> nowNs);
    assertThat(settled()).isEmpty();
  }

  private static Optional<String> verdict(byte[] conf) throws IOException {
    String text = new String(conf, UTF_8);
    if (text.contains("slow")) {
      throw new IOException("timed out");
    }
    return Optional.of("a typo").filter(_ -> text.contains("typo"));
  }

  private Path file(String path) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    return root.resolve(path);
  }

  private void write(String path, String text) throws IOException {
    Files.writeString(file(path), text);
  }

  private void link(String path, String target) throws IOException {
    Files.createSymbolicLink(file(path), Path.of(target));
  }

  private List<String> after(Duration time) throws Exception {
    nowNs += time.toNanos();
    return drift.read(NODE, true, clusterState).stream()
        .map(one -> (one.kind() + " " + one.detail()).strip())
        .toList();
  }

  private List<String> settled() throws Exception {
    var unused = after(NodeDrift.SEARCH_INTERVAL);
    return after(NodeDrift.SETTLING);
  }

  @Test
  void aSeriesOfChangesRaisesNoAlarm() throws Exception {
    for (int token = 2000; token < 2003; token++) {
      write(SHARED, CONF.withTotem("token", Integer.toString(token)).text());
      assertThat(after(NodeDrift.SETTLING)).isEmpty();
    }
  }

  @Test
  void anEditWithTheSameVersionIsFollowedUntilCorosyncRunsWithIt() throws Exception {
    String edited = CONF.text().replace("token: 1000", "token: 02000").replace("secauth: on", "");
    write(SHARED, edited);
    assertThat(settled()).containsExactly("LOCAL_DIFFERS");
    write(LOCAL, edited);
    assertThat(settled()).containsExactly("NOT_LOADED totem.secauth, totem.token");
    running.put("totem.token", "2000");
    running.remove("totem.secauth");
    assertThat(after(Duration.ZERO)).isEmpty();
  }

  @Test
  void eachFaultOfTheFilesIsNamed() throws Exception {
    write(SHARED, "typo");
    assertThat(after(Duration.ZERO)).containsExactly("SHARED_INVALID a typo");
    write(SHARED, "slow");
    assertThat(after(Duration.ZERO)).containsExactly("UNTESTED timed out");
    write(SHARED, CONF.text().replace("config_version: 1", ""));
    assertThat(after(Duration.ZERO)).containsExactly("SHARED_OLDER 1");
    Files.delete(file(SHARED));
    write(LOCAL, CONF.text().replace("name: a", "name: b"));
    assertThat(settled())
        .containsExactly("LOCAL_INVALID it does not list this node", "SHARED_MISSING");
  }

  @Test
  void networkChangesArePendingUntilTheFilesAreEqual() throws Exception {
    write("etc/network/interfaces.new", "auto vmbr1\n");
    assertThat(settled()).containsExactly("NETWORK");
    write("etc/network/interfaces", "auto vmbr1\n");
    assertThat(settled()).isEmpty();
  }

  @Test
  void replacedDaemonsOfTheHostAreOutdatedUnlessDpkgRuns() throws Exception {
    process(1, "corosync", "container");
    process(2, "corosync-qdevic", "host");
    process(3, "java", "host");
    write("proc/3/cmdline", "java\0-Dquorate.program=quorate-ha\0");
    link("proc/3/fd/4", "/usr/lib/quorate/lib/ha.jar (deleted)");
    process(4, "java", "host");
    write("proc/4/cmdline", "java\0-Dquorate.program=quorate-api\0");
    link("proc/4/fd/4", "/usr/lib/quorate/lib/api.jar");
    assertThat(settled()).containsExactly("DAEMONS quorate-ha corosync-qdevice");
    process(5, "dpkg", "host");
    assertThat(settled()).isEmpty();
  }

  private void process(int pid, String name, String namespace) throws IOException {
    write("proc/" + pid + "/comm", name + "\n");
    link("proc/" + pid + "/ns/pid", namespace);
    link("proc/" + pid + "/exe", name + " (deleted)");
  }

  @Test
  void aQuorumOptionThatAReloadOnlyListsIsNotInEffect() throws Exception {
    running.put("flags.wait_for_all", "0");
    reload("wait_for_all: 1");
    assertThat(settled()).containsExactly("NOT_LOADED quorum.wait_for_all");
    running.put("flags.wait_for_all", "1");
    assertThat(settled()).isEmpty();
    reload("");
    assertThat(settled()).containsExactly("NOT_LOADED quorum.wait_for_all");
    reload("two_node: 1");
    assertThat(settled()).isEmpty();
  }

  private void reload(String quorumOption) throws IOException {
    String text = CONF.text().replace("quorum {", "quorum {\n" + quorumOption);
    write(SHARED, text);
    write(LOCAL, text);
    running.keySet().removeIf(key -> key.startsWith("quorum."));
    running.putAll(ConfKeys.of(CorosyncConf.parse(text)));
  }

  @Test
  void onlyAnAgreementWithTheSameFileIsRemembered() throws Exception {
    var corosync = new RunningCorosync(() -> running, () -> nowNs);
    byte[] file = CONF.text().getBytes(StandardCharsets.UTF_8);
    byte[] edited = (CONF.text() + "\n").getBytes(StandardCharsets.UTF_8);
    assertThat(corosync.differing(file)).isEmpty();
    String name = running.put("totem.cluster_name", "another");
    assertThat(corosync.differing(file)).as("not asked").isEmpty();
    assertThat(corosync.differing(edited)).isNotEmpty();
    running.put("totem.cluster_name", name);
    assertThat(corosync.differing(edited)).isEmpty();
    running.put("totem.cluster_name", "another");
    nowNs += RunningCorosync.LIFETIME.toNanos();
    assertThat(corosync.differing(edited)).isNotEmpty();
  }

  @Test
  void daemonsAreSearchedAgainAfterAnInstallation() throws Exception {
    Files.createDirectories(root.resolve("usr/sbin"));
    assertThat(settled()).isEmpty();
    assertThat(settled()).isEmpty();
    write("proc/7/comm", "corosync");
    link("proc/7/ns/pid", "host");
    link("proc/7/exe", "corosync (deleted)");
    assertThat(settled()).isEmpty();

    Files.setLastModifiedTime(root.resolve("usr/sbin"), FileTime.fromMillis(1000));
    assertThat(settled()).containsExactly("DAEMONS corosync");
    assertThat(settled()).containsExactly("DAEMONS corosync");
  }

  @ParameterizedTest
  @ValueSource(strings = {"skipped", "membership", "unknown"})
  void anAgreementIsForgottenWhenCorosyncMayHaveChanged(String cause) throws Exception {
    drift =
        new NodeDrift(
            root,
            _ -> Optional.empty(),
            new RunningCorosync(() -> running, () -> nowNs),
            () -> nowNs);
    assertThat(settled()).isEmpty();
    running.put("totem.token", "2000");
    assertThat(settled()).isEmpty();
    switch (cause) {
      case "skipped" -> {
        write(LOCAL, CONF.text().replace("token: 1000", "token: 2000"));
        assertThat(settled()).containsExactly("LOCAL_DIFFERS");
        write(LOCAL, CONF.text());
      }
      case "membership" -> clusterState = Optional.of(2);
      default -> clusterState = Optional.empty();
    }
    assertThat(settled()).containsExactly("NOT_LOADED totem.token");
  }
}
