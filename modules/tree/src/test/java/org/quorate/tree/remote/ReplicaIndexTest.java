package org.quorate.tree.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.IntRange;
import org.quorate.testing.property.Property;
import org.quorate.tree.reference.RequiredObject;

class ReplicaIndexTest {
  private static final ReplicaIndex INDEX =
      new ReplicaIndex(
          ReplicaIndex.FORMAT,
          "0123456789abcdef",
          "main",
          GuestType.VM,
          700,
          100,
          "web",
          "node1",
          "nas",
          4096,
          false,
          List.of(new ReplicaIndex.Point("00000000000000aa", 1_800_000_000_000L, false, 4096)),
          new ReplicaIndex.Problem(ReplicaIndex.Kind.FULL, ReplicaIndex.reserved(new VmId(100))),
          List.of(ReplicaIndex.reserved(new VmId(101))),
          60L,
          List.of(new RequiredObject("ALIAS", "gateway", "firewall", true)));

  @Test
  void itKeepsTheCodeOfItsProblem() {
    ReplicaIndex read = ReplicaIndex.parse(INDEX.text()).orElseThrow();
    assertThat(read.replica()).isEqualTo(INDEX.replica());
    assertThat(read.problem().message().code()).isEqualTo("remote-replica.id-reserved");
  }

  @Property
  void aDamagedFileIsAReplicaOrNothing(
      @ForAll @IntRange(min = 0, max = 1000) int position,
      @ForAll @IntRange(min = 0, max = 30) int length,
      @ForAll String inserted) {
    StringBuilder text = new StringBuilder(INDEX.text());
    int start = position % text.length();
    text.replace(start, start + length, inserted);
    assertThat(
            ReplicaIndex.parse(text.toString())
                .map(index -> index.replica().points().size())
                .orElse(0))
        .isLessThan(2);
  }
}
