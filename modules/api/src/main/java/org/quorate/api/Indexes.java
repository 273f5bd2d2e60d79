package org.quorate.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Directory indexes for clients that browse the API: each path with child methods and no GET of its
 * own lists the children's names. That includes the root, where Checkmk's agent begins.
 */
final class Indexes {
  private Indexes() {}

  /** The index methods that the table lacks. */
  static List<Method> of(Collection<Method> table) {
    Set<String> there = new HashSet<>();
    SortedMap<String, Set<String>> below = new TreeMap<>();
    for (Method method : table) {
      if (method.verb() == Verb.GET) {
        there.add(PathTemplate.shape(method.path()));
      }
      List<String> parts = Arrays.asList(method.path().substring(1).split("/"));
      for (int depth = 0; depth < parts.size(); depth++) {
        String child = parts.get(depth);
        if (!child.startsWith("{")) {
          String path = "/" + String.join("/", parts.subList(0, depth));
          below.computeIfAbsent(path, p -> new TreeSet<>()).add(child);
        }
      }
    }
    List<Method> indexes = new ArrayList<>();
    below.forEach((path, names) -> {
      if (there.add(PathTemplate.shape(path))) {
        indexes.add(index(path, names));
      }
    });
    return indexes;
  }

  private static Method index(String path, Set<String> names) {
    List<Map<String, String>> rows =
        names.stream().map(name -> Map.of("name", name, "subdir", name)).toList();
    return new Method(
        Verb.GET,
        path,
        "Directory index.",
        Parameters.none(),
        Permission.anyUser(),
        Target.ANY_NODE,
        call -> rows);
  }
}
