package org.quorate.clusterfs.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Digest;

/** A round keeps one index for each different tree, however many members there are. */
class IndexTest {
  private static Index index(long version) {
    return new Index(
        version, 0, 1, 0, List.of(new Index.IndexEntry(0, new Digest(new byte[Digest.BYTES]))));
  }

  @Test
  void equalStatesAreParsedOnce() {
    SortedMap<Integer, Index> indexes =
        Index.parseAll(
            new TreeMap<>(
                Map.of(1, index(7).encode(), 2, index(8).encode(), 3, index(7).encode())));

    assertThat(indexes.values()).containsExactly(index(7), index(8), index(7));
    assertThat(indexes.get(3)).isSameAs(indexes.get(1));
  }
}
