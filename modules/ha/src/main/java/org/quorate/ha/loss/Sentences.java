package org.quorate.ha.loss;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.model.NodeName;

/** Collects statements about nodes, so that each is made once for all its nodes. */
final class Sentences {
  private final Map<String, SortedSet<NodeName>> nodes = new LinkedHashMap<>();

  static String list(Collection<?> words) {
    return words.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  /** Adds a statement that ends where the nodes' names follow. */
  void add(String statement, NodeName node) {
    nodes.computeIfAbsent(statement, _ -> new TreeSet<>()).add(node);
  }

  /** Adds a complete statement. */
  void add(String statement) {
    nodes.putIfAbsent(statement, new TreeSet<>());
  }

  List<String> lines() {
    return nodes.entrySet().stream()
        .map(one -> (one.getKey() + " " + list(one.getValue())).strip())
        .toList();
  }
}
