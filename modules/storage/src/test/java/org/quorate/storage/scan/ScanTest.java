package org.quorate.storage.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.model.json.JsonData;
import org.quorate.storage.block.ProgramRunner;

/** Tests scanning for storage candidates, from the programs' output. */
class ScanTest {
  private final Map<String, String> answers = new HashMap<>();
  private final List<String> called = new ArrayList<>();
  private final Scan scan =
      new Scan(argv -> {
        called.add(String.join(" ", argv));
        String answer = answers.get(argv.getFirst());
        if (answer == null) {
          return ProgramRunner.REAL.run(List.of("/nonexistent/" + argv.getFirst()));
        }
        return answer;
      });

  @Test
  void iscsiTargetsAreToldByTheHostOrByLibiscsi() throws Exception {
    Map<String, Object> store =
        Map.of("target", "iqn.2026-01.example:store", "portal", "10.0.0.9:3260");
    answers.put("iscsi-ls", "Target:iqn.2026-01.example:store Portal:10.0.0.9:3260,1\n");
    assertThat(JsonData.of(scan.iscsi("10.0.0.9")))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .containsExactly(store);
    assertThat(called).last().isEqualTo("iscsi-ls iscsi://10.0.0.9/");
    answers.put("iscsiadm", "10.0.0.9:3260,1 iqn.2026-01.example:store\n");
    assertThat(JsonData.of(scan.iscsi("10.0.0.9")))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .containsExactly(store);
    assertThat(called).last().asString().startsWith("iscsiadm ");
  }

  @Test
  void exportsAndSharesKeepTheirNames() throws Exception {
    answers.put("showmount", "/srv/vms 10.0.0.0/24\n/srv/iso  *\n");
    assertThat(JsonData.of(scan.nfs("filer")))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .containsExactly(
            Map.of("path", "/srv/vms", "options", "10.0.0.0/24"),
            Map.of("path", "/srv/iso", "options", "*"));
    answers.put("smbclient", "Disk|vms|disks of machines\nDisk|old iso|\nIPC|IPC$|IPC Service\n");
    assertThat(JsonData.of(scan.cifs("office", "")))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .containsExactly(
            Map.of("share", "vms", "description", "disks of machines"),
            Map.of("share", "old iso", "description", ""));
  }

  @Test
  void theHostsPoolsAreFound() throws Exception {
    answers.put("vgs", "  pve:1069547520:1069547520\n");
    assertThat(JsonData.of(scan.lvm()))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .containsExactly(Map.of("vg", "pve", "size", 1069547520L, "free", 1069547520L));
    answers.put("lvs", "  data:thin,pool\n  root:linear\n  vm-100-disk-0:thin,sparse\n");
    assertThat(JsonData.of(scan.lvmThin("pve")))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .containsExactly(Map.of("lv", "data"));
    answers.put("zfs", "rpool\nrpool/data\n");
    assertThat(JsonData.of(scan.zfs()))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .containsExactly(Map.of("pool", "rpool"), Map.of("pool", "rpool/data"));
  }

  @Test
  void whatCannotBeAskedIsSaidWithTheRemedy() {
    assertThatThrownBy(() -> scan.lvm())
        .hasMessage("'vgs' is not installed on this node: install the package 'lvm2'");
    assertThatThrownBy(() -> scan.nfs("-x")).isInstanceOf(InvalidInput.class);
    assertThatThrownBy(() -> scan.lvmThin("-x")).isInstanceOf(InvalidInput.class);
  }
}
