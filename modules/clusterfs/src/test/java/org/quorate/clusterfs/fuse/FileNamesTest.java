package org.quorate.clusterfs.fuse;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.FsException;

/** The rules for leases of file names, with a clock that the test moves. */
class FileNamesTest {
  private static final Requester READER = new Requester(0, 100);
  private static final Duration LEASE_AT_MOST = FileNames.LEASE.plus(FileNames.SLACK);

  private final MemoryTree tree = new MemoryTree();
  private final Nodes nodes = new Nodes();
  private final KernelCache cache = new KernelCache(-1, nodes);
  private long now;
  private final FileNames names = new FileNames(tree, nodes, cache, () -> now);
  private long file;

  @BeforeEach
  void create() throws FsException {
    cache.speaks(38);
    tree.create("f");
    file = nodes.looked("f", Attributes.Kind.FILE);
  }

  private boolean lookUp() {
    return names.lease(file, READER, cache.moment());
  }

  private void leased() {
    lookUp();
    assertThat(lookUp()).isTrue();
    names.heardFrom(READER);
  }

  private void published(MemoryTree.Change change) {
    List<String> paths = List.of("f");
    names.publish(paths, () -> cache.publish(paths, change::made));
  }

  private boolean isBlocked() {
    return names.isBlocked(Nodes.ROOT);
  }

  @Test
  void onlyAFileThatIsLookedUpAgainSoonGetsALease() {
    assertThat(lookUp()).isFalse();
    now += FileNames.LEASE.toNanos();
    assertThat(lookUp()).isFalse();
    now += FileNames.LEASE.toNanos() - 1;
    assertThat(lookUp()).isTrue();
  }

  @Test
  void noLeaseIsGivenThatCouldNotBeFollowed() {
    lookUp();
    assertThat(names.lease(file, new Requester(0, 0), cache.moment())).as("no thread").isFalse();
    int before = cache.moment();
    published(() -> {});
    assertThat(names.lease(file, READER, before)).as("changed since it was found").isFalse();
    cache.speaks(37);
    assertThat(lookUp()).as("Linux 6.1").isFalse();
    cache.speaks(38);
    assertThat(lookUp()).isTrue();
    assertThat(names.lease(file, new Requester(0, 101), cache.moment()))
        .as("another lease has not started yet")
        .isFalse();
  }

  @Test
  void removingAClosedFileOrChangingAnOpenOneBlocksNothing() {
    leased();
    names.opening(file);
    published(() -> tree.append("f", new byte[1]));
    assertThat(isBlocked()).isFalse();
    names.closed(file);
    published(() -> tree.delete("f"));
    assertThat(isBlocked()).isFalse();
    assertThat(names.isReachedByName(file)).isTrue();
  }

  @Test
  void aRemovedFileBlocksItsDirectoryUntilItIsClosed() {
    leased();
    names.opening(file);
    published(() -> tree.delete("f"));
    assertThat(isBlocked()).isTrue();
    assertThat(names.isReachedByName(file)).isFalse();
    names.closed(file);
    assertThat(isBlocked()).isFalse();
    assertThat(names.isReachedByName(file)).isTrue();
  }

  @Test
  void aLeaseIsCountedFromTheNextRequestOfItsThread() {
    names.opening(file);
    lookUp();
    lookUp();
    published(() -> tree.delete("f"));
    now += 3 * LEASE_AT_MOST.toNanos();
    names.heardFrom(READER);
    now += LEASE_AT_MOST.toNanos() - 1;
    assertThat(isBlocked()).isTrue();
    now++;
    assertThat(isBlocked()).isFalse();
    assertThat(names.isReachedByName(file)).isFalse();
  }

  @Test
  void aDirectoryInThePlaceOfTheFileBlocksUntilTheKernelForgetsTheFile() {
    leased();
    published(() -> tree.delete("f"));
    published(() -> tree.mkdir("f"));
    assertThat(isBlocked()).isTrue();
    names.forgotten(file);
    assertThat(isBlocked()).isFalse();
  }

  @Test
  void anOpenFileThatIsReadUnderItsNewNameDoesNotProlongTheBlock() {
    leased();
    names.opening(file);
    published(() -> tree.rename("f", "g"));
    names.renamed("f", "g");
    now += FileNames.LEASE.toNanos();
    lookUp();
    names.heardFrom(READER);
    now += FileNames.SLACK.toNanos();
    assertThat(isBlocked()).isFalse();
    assertThat(lookUp()).isTrue();
  }

  @Test
  void anOpenFileThatThisNodeReplacesBlocksItsDirectory() {
    leased();
    names.opening(file);
    names.renamed("f.tmp", "f");
    assertThat(isBlocked()).isTrue();
    assertThat(lookUp()).isFalse();
  }
}
