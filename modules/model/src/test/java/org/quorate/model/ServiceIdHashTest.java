package org.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceIdHashTest {
  private long comparisons;

  private final class Counted {
    private final ServiceId sid;

    Counted(int vmid) {
      sid = GuestType.VM.service(new VmId(vmid));
    }

    @Override
    public boolean equals(Object other) {
      comparisons++;
      return other instanceof Counted that && sid.equals(that.sid);
    }

    @Override
    public int hashCode() {
      return sid.hashCode();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {313, 1000, 4096, 5000, 10_000})
  void anImmutableSetOfConsecutiveIdsNeedsFewComparisons(int size) {
    var unused = Set.copyOf(IntStream.range(100, 100 + size).mapToObj(Counted::new).toList());
    assertThat(comparisons).isLessThan(5L * size);
  }
}
