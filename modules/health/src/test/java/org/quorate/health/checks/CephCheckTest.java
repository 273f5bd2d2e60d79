package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ceph.CephNode;
import org.quorate.health.CheckOutcome;
import org.quorate.health.HealthStatus;
import org.quorate.model.NodeName;

class CephCheckTest {
  @Test
  void aNodeWithoutCephsClientDoesNotCallCephUnreachable(@TempDir Path root) throws Exception {
    Files.createFile(
        Files.createDirectory(root.resolve("priv")).resolve("ceph.client.admin.keyring"));
    CheckOutcome outcome =
        CephCheck.of(new CephNode(new NodeName("node1"), root, root, null, null)).run();
    assertThat(outcome.status()).isEqualTo(HealthStatus.UNKNOWN);
    assertThat(outcome.text()).contains("install the package ceph-common");
  }
}
