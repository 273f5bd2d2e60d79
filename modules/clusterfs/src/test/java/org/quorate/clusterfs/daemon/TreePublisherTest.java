package org.quorate.clusterfs.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.FileState;

class TreePublisherTest {
  private static final String LOCK = "priv/lock/x";

  private record Directory(long inode, long version) implements FileState {
    @Override
    public boolean isDirectory() {
      return true;
    }

    @Override
    public byte[] data() {
      return new byte[0];
    }

    @Override
    public int writer() {
      return 1;
    }

    @Override
    public long mtime() {
      return version;
    }
  }

  private static boolean isRefresh(
      String path, @Nullable FileState before, @Nullable FileState after) {
    return TreePublisher.isLockRefresh(
        new FileChange(path, 6, 1, 6, before, after, new FileChange.Ordered()));
  }

  @Test
  void onlyTheRefreshOfALockIsKeptFromWatchers() {
    FileState taken = new Directory(5, 5);
    assertThat(isRefresh(LOCK, taken, new Directory(5, 6))).isTrue();
    assertThat(isRefresh(LOCK, null, taken)).isFalse();
    assertThat(isRefresh(LOCK, taken, null)).isFalse();
    assertThat(isRefresh(LOCK, taken, new Directory(6, 6))).isFalse();
    assertThat(isRefresh("ha/x", taken, new Directory(5, 6))).isFalse();
  }
}
