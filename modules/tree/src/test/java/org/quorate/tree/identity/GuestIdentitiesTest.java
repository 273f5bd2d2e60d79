package org.quorate.tree.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.VmId;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.identity.GuestIdentities.Origin;

class GuestIdentitiesTest {
  private static final VmId VMID = new VmId(100);
  private static final String FIRST = container("BC:24:11:00:00:01");
  private static final String SECOND = container("BC:24:11:00:00:02");
  private static final long LONG_AGO = 1000;

  @TempDir Path root;
  private GuestIdentities identities;
  private Path file;

  @BeforeEach
  void node() throws IOException {
    identities = new GuestIdentities(root);
    file = Files.createDirectories(root.resolve("nodes/a/lxc")).resolve("100.conf");
  }

  private static String container(String mac) {
    return "hostname: web\nnet0: name=eth0,hwaddr=" + mac + ",type=veth\n";
  }

  private GuestUid create(String config) throws IOException {
    Files.writeString(file, "lock: create\n");
    identities.created(VMID);
    GuestUid reserved = identities.require(VMID);
    set(config);
    assertThat(identities.require(VMID)).isEqualTo(reserved);
    return reserved;
  }

  private void set(String config) throws IOException {
    identities.change(VMID, config, () -> Files.writeString(file, config));
  }

  private void destroy() throws IOException {
    identities.remove(VMID, () -> Files.delete(file));
  }

  private void restore(Optional<GuestUid> uid, String config, boolean sameVmid) throws IOException {
    identities.restore(
        VMID,
        new Origin(uid, GuestMarks.of(config), sameVmid, LONG_AGO),
        config,
        () -> set(config));
  }

  private Optional<GuestUid> maker(String config) throws IOException {
    return identities.owners(VMID).maker(GuestMarks.of(config), LONG_AGO);
  }

  @Test
  void nodesThatRecordAnExistingGuestAtOnceAgree() throws Exception {
    Files.writeString(file, FIRST);
    Callable<GuestUid> node = () -> new GuestIdentities(root).require(VMID);
    Set<GuestUid> found = new HashSet<>();
    try (ExecutorService nodes = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<GuestUid> one : nodes.invokeAll(Collections.nCopies(8, node))) {
        found.add(one.get());
      }
    }
    assertThat(found).containsExactly(identities.require(VMID));
  }

  @Test
  void aGuestKeepsItsIdentityAndOlderBackupsThroughChangesAndMoves() throws IOException {
    Files.writeString(file, FIRST);
    set(SECOND);
    GuestUid uid = identities.require(VMID);
    set("hostname: other\n");
    Files.move(file, Files.createDirectories(root.resolve("nodes/b/lxc")).resolve("100.conf"));

    assertThat(identities.require(VMID)).isEqualTo(uid);
    assertThat(maker(FIRST)).contains(uid);
    assertThat(maker(SECOND)).as("marks that it has set itself").isEmpty();
  }

  @Test
  void aSuccessorGetsNothingByCopyingTheOptions() throws IOException {
    Files.writeString(file, FIRST);
    Files.delete(file);

    create(FIRST);

    assertThat(maker(FIRST)).isEmpty();
  }

  @Test
  void aFileThatWasReplacedByHandIsAnotherGuestWhateverItSetsLater() throws IOException {
    GuestUid first = create(FIRST);
    Files.writeString(file, SECOND);
    assertThat(identities.owners(VMID).continues(first)).isFalse();

    set(FIRST);

    assertThat(identities.owners(VMID).continues(first)).isFalse();
  }

  @Test
  void aDestructionByANodeThatKeepsNoIdentitiesEndsTheIdentity() throws IOException {
    GuestUid first = create(FIRST);
    identities.changeFormer(VMID, former -> former.ended(0, LONG_AGO));
    assertThat(identities.require(VMID)).isEqualTo(first);

    Files.writeString(
        root.resolve(FormerGuests.path(VMID)), FormerGuests.read(root, VMID).ended(0, 1).text());

    assertThat(identities.require(VMID)).isNotEqualTo(first);
  }

  @Test
  void aDestroyedGuestReturnsWithItsBackupItsConfigurationOrFromARemote() throws IOException {
    Files.writeString(file, FIRST);
    GuestUid first = identities.require(VMID);
    destroy();
    assertThat(identities.owners(VMID).present()).isEmpty();
    assertThat(identities.owners(VMID).last()).contains(first);

    GuestUid second = create(SECOND);
    restore(Optional.of(first), FIRST, true);
    assertThat(identities.require(VMID)).isEqualTo(first);
    assertThat(identities.owners(VMID).continues(second)).as("it was replaced in place").isTrue();

    destroy();
    create(SECOND);
    restore(Optional.empty(), FIRST, true);
    assertThat(identities.require(VMID)).isEqualTo(first);
    assertThat(identities.owners(VMID).continues(second)).isFalse();

    destroy();
    identities.revive(VMID, FIRST, () -> set(FIRST));
    assertThat(identities.require(VMID)).isEqualTo(first);

    destroy();
    create(FIRST);
    identities.arrived(VMID, Optional.of(GuestUid.random()));
    assertThat(identities.require(VMID)).as("a guest with its options").isNotEqualTo(first);
    destroy();
    create(SECOND);
    identities.arrived(VMID, Optional.of(first));
    assertThat(identities.require(VMID)).isEqualTo(first);
    assertThat(maker(FIRST)).contains(first);
  }

  @Test
  void theOldestRecordsOfFreeVmidsAreRemovedAndOpenNothingToASuccessor() throws IOException {
    Path former = Files.createDirectories(root.resolve(FormerGuests.DIRECTORY));
    for (int vmid = 100; vmid < 100 + FreeVmids.RECORDS_MAX + 25; vmid++) {
      Files.setLastModifiedTime(
          Files.writeString(former.resolve("" + vmid), "1000 1\n"), FileTime.fromMillis(vmid));
    }
    Files.writeString(file.resolveSibling("101.conf"), SECOND);
    Path other = Files.writeString(file.resolveSibling("9999.conf"), FIRST);

    identities.remove(new VmId(9999), () -> Files.delete(other));

    assertThat(former.toFile().list())
        .hasSize(FreeVmids.RECORDS_MAX + 5)
        .contains("101")
        .doesNotContain("100");
    create(FIRST);
    assertThat(FormerGuests.read(root, VMID).isFormer(LONG_AGO)).isTrue();
  }

  @Test
  void aRestoreUnderAnotherVmidMakesANewGuest() throws IOException {
    GuestUid original = GuestUid.random();
    create("lock: create\n");

    restore(Optional.of(original), FIRST, false);

    assertThat(identities.require(VMID)).isNotEqualTo(original);
  }

  @Test
  void aStrayFileAmongTheNodesIsIgnored() throws IOException {
    Files.writeString(root.resolve("nodes/notes"), "");
    create(FIRST);

    destroy();

    assertThat(identities.owners(VMID).present()).isEmpty();
  }

  @Test
  void aFailedCreationOrRestoreChangesNothing() throws IOException {
    GuestUid first = create(FIRST);
    Origin other = new Origin(Optional.of(GuestUid.random()), GuestMarks.of(FIRST), true, 0);
    assertThatThrownBy(() ->
            identities.restore(
                VMID,
                other,
                FIRST,
                () -> {
                  throw new IOException("no quorum");
                }))
        .hasMessage("no quorum");
    assertThat(identities.require(VMID)).isEqualTo(first);

    destroy();
    create("lock: create\n");
    destroy();

    assertThat(identities.owners(VMID).last()).contains(first);
  }
}
