package org.quorate.cli.pvesh;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;

/** The API's paths as a directory tree that can be listed. */
final class ApiTree {
  /** The key of a listed object that names it, where that is not the path's variable. */
  private static final Map<String, String> NAMED_BY =
      Map.of("volume", "volid", "snapname", "name", "service", "service", "rule", "rule");

  private final CommandSession session;
  private final Consumer<String> check;

  ApiTree(CommandSession session) {
    this(session, _ -> {});
  }

  /**
   * @param check may refuse a path before its objects are requested
   */
  ApiTree(CommandSession session, Consumer<String> check) {
    this.session = session;
    this.check = check;
  }

  /**
   * One child of a path.
   *
   * @param marks {@code Dr-w-}: whether it has children, then the verbs that it supports
   */
  record Child(String name, String marks) {
    boolean directory() {
      return marks.startsWith("D");
    }
  }

  /**
   * The children of a path, with nodes, guests and other objects by name.
   *
   * @throws InvalidInput when there is no such path
   */
  List<Child> below(String path) {
    List<String> wanted = segments(path);
    SortedMap<String, String> templates = new TreeMap<>();
    boolean there = wanted.isEmpty();
    for (Method method : session.methods()) {
      List<String> parts = segments(method.path());
      if (!startsWith(parts, wanted)) {
        continue;
      }
      there = true;
      if (parts.size() > wanted.size()) {
        String name = parts.get(wanted.size());
        boolean deeper = parts.size() > wanted.size() + 1;
        templates.merge(name, deeper ? "D----" : mark(method.verb()), ApiTree::both);
      }
    }
    if (!there) {
      throw new InvalidInput("API path '" + Quoted.of(path) + "' does not exist: see 'pvesh ls /'");
    }
    Map<String, Child> children = new LinkedHashMap<>();
    templates.forEach((name, marks) ->
        names(path, name).forEach(one -> children.putIfAbsent(one, new Child(one, marks))));
    return List.copyOf(children.values());
  }

  /** The name itself, or the current values of a variable such as {@code {node}}. */
  private Collection<String> names(String path, String name) {
    if (!name.startsWith("{")) {
      return List.of(name);
    }
    String variable = name.substring(1, name.length() - 1);
    try {
      check.accept(path);
      Object listed = session.calls().call(Verb.GET, path, Map.of());
      Collection<String> names = new TreeSet<>(ApiTree::byNumber);
      if (listed instanceof List<?> rows) {
        rows.forEach(row -> named(row, variable).ifPresent(names::add));
      }
      return names;
    } catch (ApiException notListed) {
      return List.of(name);
    }
  }

  private static Optional<String> named(Object row, String variable) {
    if (!(row instanceof Map<?, ?> object)) {
      return Optional.of(row.toString());
    }
    return List.of(NAMED_BY.getOrDefault(variable, variable), "name", "id").stream()
        .filter(object::containsKey)
        .findFirst()
        .map(key -> String.valueOf(object.get(key)));
  }

  private static int byNumber(String a, String b) {
    boolean numbers = a.matches("[0-9]{1,18}") && b.matches("[0-9]{1,18}");
    return numbers ? Long.compare(Long.parseLong(a), Long.parseLong(b)) : a.compareTo(b);
  }

  private static String mark(Verb verb) {
    char[] marks = "-----".toCharArray();
    marks[1 + verb.ordinal()] = "rcwd".charAt(verb.ordinal());
    return new String(marks);
  }

  private static String both(String one, String other) {
    StringBuilder marks = new StringBuilder();
    for (int i = 0; i < one.length(); i++) {
      marks.append(one.charAt(i) == '-' ? other.charAt(i) : one.charAt(i));
    }
    return marks.toString();
  }

  private static boolean startsWith(List<String> template, List<String> path) {
    if (template.size() < path.size()) {
      return false;
    }
    for (int i = 0; i < path.size(); i++) {
      if (!template.get(i).startsWith("{") && !template.get(i).equals(path.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static List<String> segments(String path) {
    return Arrays.stream(path.split("/")).filter(part -> !part.isEmpty()).toList();
  }
}
