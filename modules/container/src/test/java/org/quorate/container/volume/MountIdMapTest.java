package org.quorate.container.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.container.config.IdMap;
import org.quorate.model.InvalidInput;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

class MountIdMapTest {
  @Test
  void anEntryReplacesOneIdAndTheOthersStayShifted() {
    assertThat(MountIdMap.extents("u:1000:1005:1", IdMap.UNPRIVILEGED, 'u'))
        .contains(
            new MountIdMap.Extent(1005, 101_000, 1),
            new MountIdMap.Extent(100_000, 100_000, 1000),
            new MountIdMap.Extent(101_001, 101_001, 64_535));
    assertThat(MountIdMap.extents("u:1000:1005:1", IdMap.UNPRIVILEGED, 'g'))
        .contains(new MountIdMap.Extent(100_000, 100_000, 65_536));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "u:1:2", "x:1:2:3", "u:1:2:0", "u:0:4294967295:2", "u:0:5:2;u:9:6:1"})
  void aMalformedOrOverlappingMapIsRefused(String property) {
    assertThatThrownBy(() -> MountIdMap.extents(property, IdMap.UNPRIVILEGED, 'u'))
        .isInstanceOf(InvalidInput.class);
  }

  /** The kernel refuses a map with overlaps on either side. */
  @Property
  void aMapIsRefusedOrHasNoOverlaps(@ForAll("properties") String property) {
    List<MountIdMap.Extent> extents;
    try {
      extents = MountIdMap.extents(property, IdMap.UNPRIVILEGED, 'u');
    } catch (InvalidInput refused) {
      assertThat(refused).hasMessageStartingWith("idmap: ");
      return;
    }
    for (int i = 0; i < extents.size(); i++) {
      MountIdMap.Extent one = extents.get(i);
      assertThat(one.count()).isPositive();
      assertThat(extents.subList(0, i))
          .noneMatch(
              two -> one.disk() < two.disk() + two.count() && two.disk() < one.disk() + one.count())
          .noneMatch(two ->
              one.host() < two.host() + two.count() && two.host() < one.host() + one.count());
    }
  }

  Generator<String> properties() {
    return Generators.oneOf(
        Generators.strings("ug:;0159 ", 0, 20),
        Generators.randoms()
            .map(random ->
                Stream.generate(() ->
                        "u:%d:%d:%d"
                            .formatted(
                                random.nextInt(70_000),
                                random.nextInt(200_000),
                                1 + random.nextInt(20_000)))
                    .limit(1 + random.nextInt(3))
                    .collect(Collectors.joining(";"))));
  }
}
