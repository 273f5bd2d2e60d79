package org.quorate.blocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.storage.DiskSize;
import org.quorate.testing.Suite;

@Tag(Suite.STORAGE)
class RebuiltBitmapTest {
  @Test
  void qemuMarksWhatTheStorageTold(@TempDir Path dir) throws Exception {
    DiskSize size = DiskSize.parse("8G");
    BitSet parts = new BitSet();
    parts.set(3);
    parts.set(5000, 8192);
    try (StorageDaemon daemon = StorageDaemon.start(dir)) {
      BlockLayer blocks = daemon.blocks();
      blocks.add(Map.of("driver", "null-co", "node-name", "disk", "size", size.bytes()));
      RebuiltBitmap bitmap = new RebuiltBitmap(blocks, "disk", size, dir.resolve("scratch"));

      assertThatThrownBy(() ->
              bitmap.add(
                  "since",
                  () -> {
                    throw new IOException("no");
                  }))
          .hasMessage("no");
      assertThat(new Bitmaps(blocks).of("disk", true)).isEmpty();

      bitmap.add("since", () -> parts);
      assertThat(new Bitmaps(blocks).of("disk", true)).containsExactly("since");
      assertThat(
              blocks
                  .execute("query-named-block-nodes", Map.of())
                  .at("/0/dirty-bitmaps/0/count")
                  .asLong())
          .isEqualTo(3193L << 20);
    }
    assertThat(dir).isEmptyDirectory();
  }
}
