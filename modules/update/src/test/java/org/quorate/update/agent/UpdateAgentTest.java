package org.quorate.update.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.health.node.HostReadings;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.update.AgentStatus;
import org.quorate.update.FakeCluster;
import org.quorate.update.NodeOrder;
import org.quorate.update.NodeProgress.Step;
import org.quorate.update.apt.Apt;
import org.quorate.update.apt.PackageInstaller;

/** When a node installs its packages, and what it reports about that. */
class UpdateAgentTest {
  private static final NodeName NODE = new NodeName("node1");

  @TempDir Path directory;
  private FakeCluster cluster;
  private Journal journal;
  private PackageInstaller installer;
  private UpdateAgent agent;
  private boolean listening = true;
  private boolean idle = true;
  private final List<String> commands = new ArrayList<>();

  /** What systemd says about the installation's unit. */
  private String unit = "SubState=dead\n";

  private long nanos;

  @BeforeEach
  void theNodeIsToInstall() throws IOException {
    cluster = new FakeCluster(directory);
    Path random = Files.createDirectories(directory.resolve("proc/sys/kernel/random"));
    Files.writeString(random.resolve("boot_id"), "boot\n");
    Path init = Files.createDirectories(directory.resolve("proc/1"));
    Files.writeString(init.resolve("stat"), "1 (systemd)" + " 0".repeat(30));
    journal = Journal.in(directory.resolve("journal"));
    installer = new PackageInstaller(new Apt(this::execute), journal, directory.resolve("update"));
    agent =
        new UpdateAgent(
            new UpdateAgent.Host(
                NODE,
                new HostReadings(directory, directory),
                this::execute,
                () -> listening,
                () -> idle,
                (key, value) -> cluster.publish(NODE.value(), key, value)),
            cluster.facts,
            cluster.file,
            installer,
            () -> nanos);
    cluster.store("node3", Step.INSTALL);
    installer.store(
        new PackageInstaller.Staged(FakeCluster.RUN_ID, List.of(), "", "", Message.EMPTY));
  }

  @AfterEach
  void close() {
    journal.close();
    cluster.close();
  }

  private String execute(List<String> argv) {
    if (argv.contains("show")) {
      return unit;
    }
    commands.add(String.join(" ", argv));
    return "";
  }

  private AgentStatus status() {
    byte[] value = cluster.published(NODE, AgentStatus.KEY).orElseThrow();
    return CompressedJson.read(value, AgentStatus.class).orElseThrow();
  }

  private List<Operation> installations() throws IOException {
    return journal.list(PackageInstaller.KIND);
  }

  @Test
  void nothingIsInstalledWhileAGuestRunsOrANodeOrTheQuorumIsMissing() throws Exception {
    idle = false;
    agent.run();
    idle = true;
    cluster.quorate = false;
    agent.run();
    cluster.quorate = true;
    cluster.offline.add("node2");
    agent.run();
    assertThat(installations()).isEmpty();

    cluster.offline.clear();
    agent.run();
    assertThat(installations()).hasSize(1);
    assertThat(status().done()).isEqualTo(NodeOrder.NONE);
  }

  @Test
  void thePackagesOfAnotherRunAreNotInstalled() throws Exception {
    installer.store(new PackageInstaller.Staged("earlier", List.of(), "", "", Message.EMPTY));
    agent.run();
    assertThat(installations()).isEmpty();
    assertThat(status().error().text()).contains("its list of downloaded packages is gone");
  }

  @Test
  void aFailedInstallationIsReportedAndRepeatedOnlyByTheNextAttempt() throws Exception {
    agent.run();
    unit = "SubState=failed\nDescription=Quorate rolling update, installing\n";
    journal.recoverNow(PackageInstaller.KIND);
    agent.run();
    agent.run();
    assertThat(status().done()).isEqualTo(NodeOrder.NONE);
    assertThat(status().error().text()).startsWith("apt-get failed");
    assertThat(installations()).isEmpty();

    String run = cluster.tree.read(RunFile.PATH).orElseThrow();
    cluster.write(RunFile.PATH, run.replace("\"attempt\":1", "\"attempt\":2"));
    agent.run();
    assertThat(status().error().text()).isEmpty();
    assertThat(installations()).extracting(Operation::subject).containsExactly("run-2");
  }

  @Test
  void anInstallationIsDoneOnlyWhenAptHasEnded() throws Exception {
    agent.run();
    unit = "SubState=running\nDescription=Quorate rolling update, installing\n";
    journal.recoverNow(PackageInstaller.KIND);
    agent.run();
    assertThat(status().done()).isEqualTo(NodeOrder.NONE);
    assertThat(commands).isEmpty();

    unit = unit.replace("running", "exited");
    journal.recoverNow(PackageInstaller.KIND);
    agent.run();
    assertThat(status().done()).isEqualTo(NodeOrder.INSTALL);
  }

  /** The agent first leaves the leader {@link NodeOrder#WITHDRAWAL_MS} to withdraw the order. */
  @Test
  void aNodeRebootsOnceAndNotWhileAGuestRuns() throws Exception {
    cluster.store("node3", Step.REBOOT);
    String run = cluster.tree.read(RunFile.PATH).orElseThrow();
    cluster.write(RunFile.PATH, run.replace("\"bootId\":\"\"", "\"bootId\":\"boot/0\""));
    idle = false;
    agent.run();
    nanos += NodeOrder.WITHDRAWAL_MS * 1_000_000L;
    agent.run();
    assertThat(commands).isEmpty();

    idle = true;
    agent.run();
    agent.run();
    assertThat(commands).containsExactly("systemctl reboot --no-block");
    assertThat(status().done()).isEqualTo(NodeOrder.REBOOT);
  }

  @Test
  void aBootStartsTheGuestsUnlessARunKeepsTheNodeEmpty() throws Exception {
    cluster.store("node3", Step.REBOOT);
    assertThat(agent.isEmptied()).hasValue(true);
    cluster.store("node3", Step.RETURN);
    assertThat(agent.isEmptied()).hasValue(false);
    cluster.write(RunFile.PATH, "{\"id\":");
    assertThat(agent.isEmptied()).hasValue(false);
  }

  @Test
  void aRunThatCannotBeReadIsUnknown() throws Exception {
    Path file = cluster.tree.root().resolve(RunFile.PATH);
    Files.delete(file);
    cluster.quorate = false;
    assertThat(agent.isEmptied()).isEmpty();
    cluster.quorate = true;
    Files.createDirectory(file);
    assertThat(agent.isEmptied()).isEmpty();
  }

  @Test
  void aNodeReportsOnlyOnceItsPortIsOpen() throws Exception {
    Files.writeString(directory.resolve("proc/sys/kernel/random/boot_id"), "rebooted\n");
    listening = false;
    agent.run();
    assertThat(status().bootId()).doesNotStartWith("rebooted");
    listening = true;
    agent.run();
    assertThat(status().bootId()).startsWith("rebooted");
  }
}
