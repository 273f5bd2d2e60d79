package org.quorate.firewall.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.linux.process.Program;
import org.quorate.testing.Suite;

/** The node's firewall and {@code load-firewall} on real nftables, in a network namespace. */
@Tag(Suite.FIREWALL)
class NftKernelTest {
  @Test
  void theTablesSurviveAFlushARestartAndAReboot(@TempDir Path directory) throws Exception {
    inNamespaces(Story.class, directory);
  }

  @Test
  void aSettingThatOnlyGuestsNeedDoesNotLeaveTheHostOpen(@TempDir Path directory) throws Exception {
    inNamespaces(ReadOnlySettings.class, directory);
  }

  private static void inNamespaces(Class<?> story, Path directory) throws Exception {
    Path script = Path.of("").toAbsolutePath();
    while (!Files.exists(script.resolve("dist/src/main/load-firewall"))) {
      script = script.getParent();
    }
    run(
        "unshare",
        "--net",
        "--mount-proc",
        "--pid",
        "--kill-child",
        System.getProperty("java.home") + "/bin/java",
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        System.getProperty("java.class.path"),
        story.getName(),
        directory.toString(),
        script + "/dist/src/main/load-firewall",
        namespace());
  }

  private static String namespace() throws IOException {
    return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
  }

  private static String run(String... argv) throws Exception {
    Program.Result result = Program.run(List.of(argv), Duration.ofMinutes(3));
    assertThat(result.exitCode()).as("%s", result).isZero();
    return result.output();
  }

  /**
   * Only a kernel without {@code nf_conntrack_bridge} needs the settings, and refuses the guest.
   */
  static final class ReadOnlySettings extends ClusterFixture {
    void main(String[] arguments) throws Exception {
      assertThat(namespace()).isNotEqualTo(arguments[2]);
      directory = Path.of(arguments[0]);
      createNodes();
      write(CLUSTER, accepting(4001));
      write(GUEST, accepting(4002));
      one.start(new NftKernel(directory, new FirewallLog(directory))).sync();
      one.firewall.admit(VM, port(100, 1));
      one.close();
      run("env", "QUORATE_ROOT=" + one.root, arguments[1], "release"); // as a reboot would
      run(
          "sh",
          "-c",
          "nft flush ruleset; for f in /proc/sys/net/bridge/*; do echo 0 >$f; done; mount -o bind,ro /proc/sys /proc/sys");

      one.start(new NftKernel(directory, new FirewallLog(directory))).sync();
      String rules = run("nft", "list ruleset");
      assertThat(rules).contains("4001");
      if (!rules.contains("4002")) {
        assertThat(one.report).asString().contains("net.bridge.bridge-nf-");
      }
      stopNodes();
    }
  }

  /** Runs in the namespace. */
  static final class Story extends ClusterFixture {
    private String script;

    void main(String[] arguments) throws Exception {
      assertThat(namespace()).isNotEqualTo(arguments[2]);
      directory = Path.of(arguments[0]);
      script = arguments[1];
      createNodes();
      write(CLUSTER, accepting(4001));
      write(GUEST, accepting(4002));
      startDaemon();
      one.firewall.admit(VM, port(100, 1));
      assertThat(ruleset()).contains("4001", "4002", "tap100i1");
      try (NftKernel other = new NftKernel(directory, new FirewallLog(directory))) {
        other.check(one.firewall.rulesOf(VM, Map.of(GUEST, accepting(4003))));
      }
      assertThat(ruleset()).doesNotContain("4003");

      one.answers = new CountDownLatch(1); // no round can end, so only netlink reveals the flush
      one.firewall.membershipChanged();
      for (int flush = 0; flush < 2; flush++) {
        Thread.sleep(500);
        run("nft", "flush ruleset");
        TestNode.eventually(() -> original().contains("tap100i1"));
      }
      one.answers.countDown();

      one.firewall.stop();
      loadFirewall("");
      assertThat(ruleset()).isEmpty();
      one.firewall.start();
      one.sync();
      one.pass(Saver.DELAY);
      one.close();
      assertThat(ruleset()).contains("tap100i1");
      run("nft", "flush ruleset");
      assertThat(ruleset()).as("the copy").contains("4001", "tap100i1");
      loadFirewall("");
      assertThat(original()).contains("4001", "tap100i1");

      // A downgrade leaves only what its daemon can change, although this daemon still runs.
      startDaemon();
      loadFirewall("release");
      assertThat(one.sync().problems()).isEmpty();
      assertThat(ruleset()).contains("4001").isEqualTo(original());
      one.close();

      Files.delete(one.root.resolve("run/quorate/firewall/ruleset.nft"));
      run("nft", "flush ruleset");
      loadFirewall("");
      assertThat(ruleset()).as("the rules for the boot").contains("4001");

      one.powerOff();
      run("nft", "flush ruleset; add table inet other");
      write(GUEST, INVALID);
      loadFirewall("");
      assertThat(ruleset()).contains("4001", "0.0.0.0/0").doesNotContain("tap100", "notrack");
      startDaemon();
      loadFirewall("");
      assertThat(ruleset()).contains("4001", "4002", "notrack").doesNotContain("0.0.0.0/0");

      stopNodes();
      loadFirewall("remove");
      loadFirewall("");
      assertThat(run("nft", "list tables").strip()).isEqualTo("table inet other");
    }

    private void startDaemon() throws Exception {
      assertThat(
              one.start(new NftKernel(one.root.resolve("run/quorate"), new FirewallLog(directory)))
                  .sync()
                  .state())
          .as("%s", one.report)
          .isEqualTo(FirewallStatus.State.RUNNING);
    }

    private void loadFirewall(String command) throws Exception {
      run("env", "QUORATE_ROOT=" + one.root, script, command);
    }

    private static String original() throws Exception {
      return ruleset().replaceAll("(?ms)^table \\w+ quorate_firewall_.*?^}\n", "");
    }

    private static String ruleset() throws Exception {
      return run("nft", "list ruleset");
    }
  }
}
