package org.quorate.clusterfs.socket;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.quorate.clusterfs.tree.Path;
import org.quorate.model.InvalidInput;
import tools.jackson.databind.JsonNode;

/** The paths of which a watcher wants to hear at once; see {@code ClusterDaemon.watch}. */
final class UrgentPaths implements Predicate<String> {
  /** Each change is compared with every pattern. */
  private static final int PATTERNS_MAX = 64;

  private static final String LOCAL = "local/";

  /** The text before and after the asterisk; without one, the whole path is the start. */
  private record Pattern(String start, String end, boolean exact) {
    boolean matches(String path) {
      return exact
          ? path.equals(start)
          : path.length() >= start.length() + end.length()
              && path.startsWith(start)
              && path.endsWith(end);
    }
  }

  private final List<Pattern> patterns = new ArrayList<>();

  private UrgentPaths() {}

  /**
   * @param given the request's field; if it is missing, every path is urgent
   * @throws InvalidInput if it is not a list of patterns
   */
  static Predicate<String> of(JsonNode given, String node) {
    if (given.isMissingNode()) {
      return _ -> true;
    }
    if (!given.isArray() || given.size() > PATTERNS_MAX) {
      throw invalid();
    }
    UrgentPaths urgent = new UrgentPaths();
    for (JsonNode one : given) {
      String text = one.isString() ? one.asString() : "";
      if (text.startsWith(LOCAL)) {
        text = "nodes/" + node + "/" + text.substring(LOCAL.length());
      }
      String[] parts = text.split("\\*", -1);
      if (text.isEmpty() || parts.length > 2) {
        throw invalid();
      }
      urgent.patterns.add(new Pattern(parts[0], parts[parts.length - 1], parts.length == 1));
    }
    return urgent;
  }

  private static InvalidInput invalid() {
    return new InvalidInput(
        "'urgent' must be a list of at most " + PATTERNS_MAX + " paths with at most one '*' each");
  }

  @Override
  public boolean test(String path) {
    for (Pattern pattern : patterns) {
      if (pattern.matches(path)) {
        return !Path.isTemporary(path);
      }
    }
    return path.isEmpty();
  }
}
