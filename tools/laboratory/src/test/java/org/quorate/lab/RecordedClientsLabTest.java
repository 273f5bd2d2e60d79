package org.quorate.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.access.Client;
import org.quorate.lab.clients.Replay;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.testing.Suite;

/**
 * The request sequences of third-party clients, replayed on three nodes. The clients themselves do
 * not run: the sequences in the resources of {@link Replay} were written from their sources.
 */
@Tag(Suite.CLIENTS)
class RecordedClientsLabTest {
  @RegisterExtension
  static final TestLab LAB = new TestLab("recorded-clients", 3, Client.LIMIT).withContainers();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE3 = LAB.node("node3");

  private static Client root;
  private static Map<String, String> values;

  @BeforeAll
  static void prepareCluster() throws IOException {
    root = Client.login("root@pam", Files.readString(LAB.paths.passwordFile()).strip(), NODE1);
    values =
        Map.of(
            "TEMPLATE",
            HeartbeatContainer.provideTemplate(LAB.paths, NODE1, "busybox"),
            "MIRROR",
            NODE3.address(Network.MANAGEMENT) + ":8080");
    replay("cluster.txt");
  }

  private static void replay(String sequence) throws IOException {
    new Replay(LAB, root, values).run(sequence);
  }

  @Test
  void telmateTerraformProvider() throws IOException {
    replay("telmate.txt");
  }

  @Test
  void bpgTerraformProvider() throws IOException {
    replay("bpg.txt");
  }

  /** Unplugging a disk with its controller needs a guest kernel. */
  @Test
  void csiPlugin() throws IOException {
    HeartbeatGuest worker = LAB.guest();
    worker.create(NODE1);
    LAB.run(NODE1, "qm", "set", "" + HeartbeatGuest.VMID, "--scsihw", "virtio-scsi-single");
    LAB.run(NODE1, "qm", "start", "" + HeartbeatGuest.VMID);
    var unused = worker.firstBeat(NODE1);
    replay("csi.txt");
  }

  @Test
  void prometheusExporter() throws IOException {
    replay("pve-exporter.txt");
  }

  @Test
  void proxLb() throws IOException {
    replay("proxlb.txt");
  }

  @Test
  void checkmkAgent() throws IOException {
    replay("checkmk.txt");
  }

  @Test
  void homeAssistant() throws IOException {
    replay("home-assistant.txt");
  }

  @Test
  void clusterApiProvider() throws IOException {
    replay("cluster-api.txt");
  }

  @Test
  void fogProxmox() throws IOException {
    replay("fog-proxmox.txt");
  }

  @Test
  void telegraf() throws IOException {
    replay("telegraf.txt");
  }

  @Test
  void haTasksLastUntilTheManagerHasActed() throws IOException {
    replay("ha-tasks.txt");
  }
}
