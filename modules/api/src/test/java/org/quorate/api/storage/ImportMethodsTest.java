package org.quorate.api.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Program;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;

/** Tests importing volumes and inspecting the descriptors of other products. */
class ImportMethodsTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final String CONTENT = "/nodes/node1/storage/local/content/";

  @TempDir private Path dir;
  private final List<String> log = new ArrayList<>();
  private MethodTable table;

  @BeforeEach
  void aStorageWithFiles() throws IOException {
    Files.createDirectories(dir.resolve("pve"));
    Path cfg = dir.resolve("pve/storage.cfg");
    Files.writeString(
        cfg,
        "dir: local\n\tpath "
            + dir.resolve("a")
            + "\n\tcontent images,iso,import\n\ndir: other\n\tpath "
            + dir.resolve("b")
            + "\n\tcontent iso\n");
    Files.createDirectories(dir.resolve("a/template/iso"));
    Files.writeString(dir.resolve("a/template/iso/x.iso"), "abc");
    Storages storages = new Storages(cfg, NODE);
    GuestModulesWiring guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run")),
            storages,
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    table =
        new MethodTable(
            List.of(
                new ImportMethods(
                    storages,
                    guests.vms.driver,
                    guests.vms.volumes.diskImport,
                    guests.vms.ovf,
                    disk -> disk.owner().filter(new VmId(100)::equals),
                    new PreallocatedDisks(
                        new Tree(dir.resolve("pve"), Tree.LIMIT), (_, edit) -> edit.call()))));
  }

  private @Nullable Object copy(String volume, String target) {
    return table.answer(
        Verb.POST, CONTENT + volume, Map.of("target", target), new TasksAtOnce(NODE, log));
  }

  @Test
  void aFileIsCopiedToAnotherStorageAndReplacesNone() {
    assertThat(copy("iso%2Fx.iso", "other:iso/y.iso")).asString().contains(":imgcopy:");
    assertThat(dir.resolve("b/template/iso/y.iso")).hasContent("abc");
    assertThat(log).containsExactly("copied 'local:iso/x.iso' to 'other:iso/y.iso'", "TASK OK");
    assertThatThrownBy(() -> copy("iso%2Fx.iso", "other:iso/y.iso"))
        .hasMessageContaining("already exists");
    assertThatThrownBy(() -> copy("iso%2Fx.iso", "local:101/vm-101-disk-0.raw"))
        .hasMessageContaining("Parameter verification failed");
  }

  @Test
  void aDiskInUseIsNotCopied() {
    assertThatThrownBy(() -> copy("100%2Fvm-100-disk-0.raw", "local:101/vm-101-disk-0.raw"))
        .hasMessageContaining("is in use by VM 100");
  }

  @Test
  void theDisksOfAnOvaAreNamedAsImportFromTakesThem() throws Exception {
    Files.write(dir.resolve("my disk.raw"), new byte[1 << 20]);
    Files.writeString(
        dir.resolve("web.ovf"),
        """
        <Envelope><File href="my%20disk.raw" id="f"/><Disk diskId="d" fileRef="f"/><VirtualSystem>
        <Item><HostResource>/disk/d</HostResource><ResourceType>17</ResourceType></Item>
        </VirtualSystem></Envelope>\
        """);
    String ova = Files.createDirectories(dir.resolve("a/import")).resolve("web.ova").toString();
    List<String> tar = List.of("tar", "-cf", ova, "-C", dir.toString(), "web.ovf", "my disk.raw");
    assertThat(Program.run(tar, Duration.ofSeconds(30)).exitCode()).isZero();
    Object answer =
        table.answer(
            Verb.GET,
            "/nodes/node1/storage/local/import-metadata",
            Map.of("volume", "import/web.ova"),
            new TasksAtOnce(NODE, log));
    assertThat(answer).asString().contains("disks={scsi0=local:import/web.ova/my_disk.raw}");
  }

  @Test
  void aDescriptorTellsWhatItsGuestWouldBe() throws IOException {
    Files.createDirectories(dir.resolve("a/import"));
    Files.writeString(
        dir.resolve("a/import/web.ovf"),
        """
        <Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1"
            xmlns:rasd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_ResourceAllocationSettingData">
          <VirtualSystem><Name>web-1</Name><VirtualHardwareSection>
            <Item><rasd:InstanceID>1</rasd:InstanceID><rasd:ResourceType>3</rasd:ResourceType><rasd:VirtualQuantity>2</rasd:VirtualQuantity></Item>
            <Item><rasd:InstanceID>6</rasd:InstanceID><rasd:ResourceType>10</rasd:ResourceType></Item>
          </VirtualHardwareSection></VirtualSystem>
        </Envelope>
        """);
    Object answer =
        table.answer(
            Verb.GET,
            "/nodes/node1/storage/local/import-metadata",
            Map.of("volume", "import/web.ovf"),
            new TasksAtOnce(NODE, log));
    assertThat(Optional.ofNullable(answer)).isPresent();
    assertThat(answer)
        .asString()
        .contains("create-args={name=web-1, cores=2}", "net={net0={model=virtio}}", "disks={}");
  }
}
