package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.lxc.ContainerMethodsWiring;
import org.quorate.api.qemu.VmMethodsWiring;
import org.quorate.backup.BackupOptions;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;
import org.quorate.vm.clone.Clones;

/** The daemon dies when a created or restored guest is complete, but not yet in its pool. */
class PlacementRecoveryTest {
  private static final VmId GUEST = new VmId(900_220);

  @TempDir Path directory;
  private GuestNode node;

  @BeforeEach
  void createNode() throws Exception {
    node = new GuestNode(directory.resolve("running"));
    Files.writeString(node.root.resolve("pve/user.cfg"), "pool:web::::\n");
  }

  @Test
  void aCreatedVmJoinsItsPool() throws Exception {
    assertThat(recovered("qemu", Map.of()).root.resolve("pve/priv/vmid-claims/" + GUEST)).exists();
  }

  @Test
  void aTemplateThatReplacesAVmJoinsItsPoolBeforeItsConversion() throws Exception {
    node.configure(GuestNode.HERE, GUEST, "memory: 16\ntemplate: 1\n");
    var options = new BackupOptions(new StorageId("store"), "", 0);
    var archive =
        node.guests.backups.backups.take(
            GUEST, options, LocalDateTime.of(2026, 1, 1, 0, 0), Progress.SILENT);
    GuestNode next = recovered("qemu", Map.of("archive", archive.toString(), "force", "1"));
    next.journal.recoverNow(Clones.TEMPLATE_CONVERSION);
    assertThat(next.guests.vms.runtime.store.require(GUEST).get("lock")).isEmpty();
    assertThat(next.root.resolve("pve/priv/vmid-claims/" + GUEST)).doesNotExist();
  }

  @Tag(Suite.CONTAINERS)
  @ParameterizedTest
  @ValueSource(strings = {"0", "1"})
  void aContainerJoinsItsPool(String restore) throws Exception {
    String file = "./etc/vzdump/pct.conf";
    Files.createDirectories(directory.resolve("etc/vzdump"));
    Files.writeString(directory.resolve(file), "rootfs: store:100/vm-100-disk-0.raw,size=8M\n");
    String archive = directory.resolve("ct.tar").toString();
    Process tar =
        new ProcessBuilder("tar", "-cf", archive, "-C", directory.toString(), file).start();
    assertThat(tar.waitFor()).isZero();
    recovered(
        "lxc",
        Map.of(
            "ostemplate",
            archive,
            "restore",
            restore,
            "rootfs",
            "store:0",
            "ostype",
            "unmanaged",
            "arch",
            "amd64"));
  }

  private GuestNode recovered(String type, Map<String, String> options) throws Exception {
    Path crashed = directory.resolve("crash");
    var registrations =
        node.registrations((file, edit) -> {
          GuestScenarios.copy(node.root, crashed);
          edit.call();
        });
    HaRequests unmanaged =
        (HaRequests)
            Proxy.newProxyInstance(
                HaRequests.class.getClassLoader(),
                new Class<?>[] {HaRequests.class},
                (_, _, _) -> false);
    Map<String, String> all = new HashMap<>(options);
    all.putAll(Map.of("vmid", GUEST.toString(), "pool", "web"));
    List<String> log = new ArrayList<>();
    new MethodTable(
            List.of(
                new VmMethodsWiring(node.guests, unmanaged, _ -> false, () -> "", registrations),
                new ContainerMethodsWiring(
                    node.guests,
                    unmanaged,
                    () -> "",
                    registrations,
                    new ConsoleTickets(System::nanoTime))))
        .answer(Verb.POST, "/nodes/node1/" + type, all, new TasksAtOnce(GuestNode.HERE, log));
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(node.journal.list(GuestPlacement.KIND)).isEmpty();

    GuestNode next = new GuestNode(crashed);
    next.startRecovery();
    next.journal.recoverNow(VmOperationKinds.REATTACH);
    next.journal.recoverNow(Clones.TEMPLATE_CONVERSION);
    next.journal.recoverNow(GuestPlacement.KIND);
    assertThat(crashed.resolve("pve/user.cfg")).content().contains("pool:web::" + GUEST + ":");
    return next;
  }
}
