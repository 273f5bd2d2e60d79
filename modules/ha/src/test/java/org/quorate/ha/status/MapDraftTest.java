package org.quorate.ha.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class MapDraftTest {
  @Test
  void everySnapshotStaysEqualToACopyOfItsTime() {
    Random random = new Random(1);
    Function<Map<Integer, Integer>, String> text = Map::toString;
    Map<Integer, Integer> model = new TreeMap<>(Map.of(0, 0));
    MapDraft<Integer, Integer> draft = new MapDraft<>(model);
    List<Map<Integer, Integer>> snapshots = new ArrayList<>();
    List<Map<Integer, Integer>> copies = new ArrayList<>();
    for (int step = 0; step < 500; step++) {
      int key = random.nextInt(40);
      Integer before = model.put(key, random.nextInt(3));
      assertThat(draft.hasKeysOf(model)).isEqualTo(before != null);
      if (before == null) {
        draft.reset(new HashMap<>(model));
      } else {
        assertThat(draft.put(key, model.get(key))).isEqualTo(before);
      }
      if (random.nextBoolean()) {
        assertThat(Values.derived(draft, text)).isEqualTo(model.toString());
        snapshots.add(Values.sorted(draft));
        copies.add(new TreeMap<>(model));
      }
    }
    assertThat(snapshots).isEqualTo(copies);
  }

  @Test
  void anUnchangedDraftIsNeitherCopiedNorEvaluatedAgain() {
    Function<Map<String, Integer>, Object> fresh = _ -> new Object();
    Map<String, Integer> original = Values.sorted(Map.of("a", 1));
    MapDraft<String, Integer> draft = new MapDraft<>(original);
    draft.put("a", 1);
    assertThat(Values.sorted(draft)).isSameAs(original);
    assertThat(Values.derived(draft, fresh)).isSameAs(Values.derived(original, fresh));
  }
}
