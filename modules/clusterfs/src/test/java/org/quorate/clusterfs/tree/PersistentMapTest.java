package org.quorate.clusterfs.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.IntRange;
import org.quorate.testing.property.Property;
import org.quorate.testing.property.Size;

/** A persistent map behaves like a HashMap, and its earlier versions stay unchanged. */
class PersistentMapTest {
  /** Few hash values, so that collisions happen. */
  private record Key(int value) {
    @Override
    public int hashCode() {
      return value % 7;
    }
  }

  @Property(tries = 200)
  void behavesAsAHashMap(
      @ForAll @Size(max = 120) List<@IntRange(min = -40, max = 40) Integer> ops) {
    compare(ops, false);
    compare(ops, true);
  }

  private static void compare(List<Integer> ops, boolean collide) {
    PersistentMap<Object, Integer> map = PersistentMap.empty();
    PersistentMap<Object, Integer> older = map;
    Map<Object, Integer> model = new HashMap<>();
    for (int i = 0; i < ops.size(); i++) {
      int op = ops.get(i);
      Object key = collide ? new Key(Math.abs(op)) : Integer.valueOf(Math.abs(op));
      PersistentMap<Object, Integer> before = map;
      Map<Object, Integer> modelBefore = Map.copyOf(model);
      if (op < 0) {
        map = map.without(key);
        model.remove(key);
      } else {
        map = map.with(key, i);
        model.put(key, i);
      }
      assertThat(content(before)).isEqualTo(modelBefore);
      assertThat(content(map)).isEqualTo(model);
      assertThat(map.size()).isEqualTo(model.size());
      assertThat(map.get(key)).isEqualTo(model.get(key));
      checkDifferences(before, map);
      checkDifferences(map, older);
      older = i % 10 == 0 ? map : older;
    }
  }

  private static Map<Object, Integer> content(PersistentMap<Object, Integer> map) {
    Map<Object, Integer> out = new HashMap<>();
    map.forEach(out::put);
    return out;
  }

  private static void checkDifferences(
      PersistentMap<Object, Integer> one, PersistentMap<Object, Integer> other) {
    Set<Object> expected = new HashSet<>(one.keys());
    expected.addAll(other.keys());
    expected.removeIf(key -> Objects.equals(one.get(key), other.get(key)));
    Set<Object> found = new HashSet<>();
    one.forEachDifference(other, found::add);
    assertThat(found).isEqualTo(expected);
  }
}
