package org.quorate.backup.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.container.clone.ContainerClones;
import org.quorate.container.config.RootOnly;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.testing.Suite;

@Tag(Suite.CONTAINERS)
class ContainerClonesTest extends WithCopyNode {
  private static GuestClones.Request to(Optional<NodeName> target) {
    return new GuestClones.Request(
        OTHER,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        true,
        target);
  }

  @Test
  void aFullCloneHasItsOwnVolumesAndIdentity() throws Exception {
    node.container("store", "32M", "net0: name=eth0,bridge=vmbr0,hwaddr=02:00:00:00:00:01\n");
    node.wiring.store.write(CT, node.config(CT).with("ostype", "alpine"));
    node.inTree(CT, "echo 0123 >etc/machine-id");
    node.cloneIt(Optional.empty(), Optional.of("pool"));
    assertThat(node.config(OTHER).text())
        .contains("hostname: copy", "rootfs: pool:900501/")
        .doesNotContain("02:00:00:00:00:01");
    assertThat(node.inTree(OTHER, "cat etc/machine-id note data/note")).isEqualTo("first\nfirst");
    node.writeNotes(OTHER, "second");
    assertThat(node.inTree(CT, "cat etc/machine-id note")).isEqualTo("0123\nfirst");
    node.assertClean();
  }

  @ParameterizedTest
  @ValueSource(strings = {"32M", "0T"})
  void aRunningContainerIsClonedOnlyFromASnapshot(String size) throws Exception {
    node.container("pool", size, "");
    node.start();
    assertThatThrownBy(() -> node.cloneIt(Optional.empty(), Optional.empty()))
        .hasMessageContaining("--snapname");
    node.containers.snapshots().take(CT, "one", "", node);
    node.writeNotes(CT, "second");
    node.cloneIt(Optional.of("one"), Optional.empty());
    assertThat(node.notes(OTHER)).isEqualTo("first first");
    assertThat(node.config(OTHER).text()).doesNotContain("parent", "snaptime");
    node.assertClean();
  }

  @ParameterizedTest
  @CsvSource({"pool,32M,true", "pool,0T,true", "store,32M,false", "store,0T,false"})
  void aTemplatesCloneIsLinkedWhereTheStorageCan(String storage, String size, boolean linked)
      throws Exception {
    node.container(storage, size, "");
    node.containers.templates().convert(CT, node);
    assertThat(node.config(CT).isTemplate()).isTrue();
    assertThatThrownBy(node::start).hasMessageContaining("template");
    node.cloneIt(Optional.empty(), Optional.empty());
    assertThat(node.log.stream().anyMatch(line -> line.contains("is a linked clone")))
        .isEqualTo(linked);
    assertThat(node.config(OTHER).isTemplate()).isFalse();
    node.writeNotes(OTHER, "second");
    assertThat(node.notes(CT)).isEqualTo("first first");
    node.assertClean();
  }

  @Test
  void aCopyOfFilesKeepsAttributesAndNamesTheSubvolumesThatItsSnapshotLacks() throws Exception {
    node.container("pool", "0T", "");
    node.inTree(
        CT,
        "btrfs subvolume create nested; setfattr -n security.NTACL -v y note; setfattr -n trusted.note -v y note");
    node.containers.snapshots().take(CT, "one", "", node);
    node.cloneIt(Optional.of("one"), Optional.of("store"));
    assertThat(node.inTree(OTHER, "getfattr -m- note")).contains("security.NTACL", "trusted.note");
    assertThat(node.log).anyMatch(line -> line.matches("WARN.* subvolume '/nested'.*"));
  }

  @Test
  void aCloneThatTheRightsRefuseLeavesNothing() throws Exception {
    node.container("store", "0T", "");
    ContainerClones clones = node.containers.clones();
    assertThat(RootOnly.inConfig(clones.check(CT, to(Optional.empty())))).isEmpty();
    node.wiring.store.write(CT, node.config(CT).with("mp1", "/srv,mp=/srv"));
    assertThatThrownBy(() ->
            clones.clone(
                CT,
                to(Optional.empty()),
                0,
                () -> {
                  throw new Refused(RootOnly.inConfig(node.config(CT)).toString());
                },
                GuestPlacement.NONE,
                node))
        .hasMessage("[mp1 (a bind mount)]");
    assertThat(node.containers.configs().local()).containsExactly(CT);
  }

  @Test
  void aCloneForAnotherNodeNeedsSharedStorage() throws Exception {
    node.container("store", "0T", "");
    NodeName peer = new NodeName("node2");
    ContainerClones clones = node.containers.clones();
    assertThatThrownBy(() -> clones.check(CT, to(Optional.of(peer))))
        .hasMessageContaining("local storage 'store'");
    CopyNode.sh(directory, "sed -i '1a\\\\tshared 1' pve/storage.cfg");
    clones.clone(CT, to(Optional.of(peer)), node);
    assertThat(node.containers.configs().everywhere()).containsEntry(OTHER, peer);
  }
}
