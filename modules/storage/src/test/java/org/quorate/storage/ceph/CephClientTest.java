package org.quorate.storage.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.config.CephConfig;
import org.quorate.storage.StorageConfig;

/** Tests the settings that QEMU and Ceph's programs get for a storage's cluster. */
class CephClientTest {
  @TempDir Path dir;
  private Path keys;

  @BeforeEach
  void secrets() throws IOException {
    keys = Files.createDirectories(dir.resolve("pve/priv/ceph"));
  }

  private CephConfig told(String more) throws IOException {
    StorageConfig config = StorageConfig.parse("rbd: vms\n\tpool vm-pool\n" + more);
    CephClient client =
        CephClient.of(
            config.storage(new StorageId("vms")).orElseThrow(),
            dir.resolve("pve"),
            dir.resolve("run"));
    assertThat(client.config()).isEqualTo(dir.resolve("run/vms/ceph.conf"));
    return CephConfig.parse(Files.readString(client.config()));
  }

  @Test
  void aClusterElsewhereIsFoundByItsMonitorsAndTheStoragesOwnKey() throws Exception {
    Path key = Files.writeString(keys.resolve("vms.keyring"), "[client.guests]\n");
    CephConfig told =
        told("\tmonhost 10.0.3.1;10.0.3.2 fd00::3 [fd00::4]:6789\n\tusername guests\n");
    assertThat(told.global("mon_host")).contains("10.0.3.1,10.0.3.2,[fd00::3],[fd00::4]:6789");
    assertThat(told.get("client.guests", "keyring")).contains(key.toString());
    assertThat(told.global("auth_client_required")).isEmpty();
    Files.delete(key);
    assertThat(told("\tmonhost 10.0.3.1\n").global("auth_client_required")).contains("none");
  }

  @Test
  void onlyClientsOfTheNodesOwnClusterAskSoonerForMapsAndTheAdministratorsValueStays()
      throws Exception {
    Files.writeString(dir.resolve("pve/ceph.conf"), "[client]\nobjecter timeout = 7\n");
    assertThat(told("").get("client.admin", "objecter_tick_interval")).contains("1");
    assertThat(told("").get("client.admin", "objecter_timeout")).isEmpty();
    assertThat(told("\tmonhost 10.0.3.1\n").text()).doesNotContain("objecter");
    Files.writeString(keys.resolve("vms.conf"), "[global]\nmon_host = 10.0.3.1\n");
    assertThat(told("").text()).doesNotContain("objecter");
  }

  @Test
  void aSecretFileIsAKeyToo() throws Exception {
    Path secret = Files.writeString(keys.resolve("vms.secret"), "key\n");
    CephConfig told = told("\tmonhost 10.0.3.1\n");
    assertThat(told.global("auth_client_required")).isEmpty();
    assertThat(told.get("client.admin", "keyfile")).contains(secret.toString());
  }

  @Test
  void theNodesOwnClusterIsDescribedInTheirSharedFile() throws Exception {
    assertThatThrownBy(() -> told(""))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("pvesm set vms --monhost");
    Files.writeString(
        dir.resolve("pve/ceph.conf"), "[global]\nmon_host = 10.0.3.1\n[client]\nkeyring = k\n");
    CephConfig told = told("");
    assertThat(told.global("mon_host")).contains("10.0.3.1");
    assertThat(told.get("client", "keyring")).contains("k");
  }
}
