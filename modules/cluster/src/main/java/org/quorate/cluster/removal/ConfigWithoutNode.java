package org.quorate.cluster.removal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.model.NodeName;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;

/**
 * A file's text without a node.
 *
 * @param notes what an administrator has to decide
 */
record ConfigWithoutNode(String text, List<String> notes) {
  private static final String NODES = "nodes";
  private static final Pattern SEPARATOR = Pattern.compile("[,;\\s]+");

  ConfigWithoutNode {
    notes = List.copyOf(notes);
  }

  private static ConfigWithoutNode of(String text) {
    return new ConfigWithoutNode(text, List.of());
  }

  /** {@code storage.cfg}; a storage that only this node had is removed. */
  static ConfigWithoutNode storages(String text, NodeName node) {
    return lists(text, node, storage -> true);
  }

  /** {@code ha/quorate-sites.cfg}; a site without nodes is removed. */
  static ConfigWithoutNode sites(String text, NodeName node) {
    return lists(text, node, site -> true);
  }

  /**
   * {@code ha/rules.cfg} and {@code ha/groups.cfg}. A mere preference for only this node is
   * removed; a strict restriction to it is left for the administrator to decide.
   */
  static ConfigWithoutNode placement(String text, NodeName node) {
    return lists(
        text,
        node,
        rule ->
            rule.type().equals("node-affinity")
                && !rule.flag("strict", false)
                && !rule.flag("restricted", false));
  }

  private static ConfigWithoutNode lists(String text, NodeName node, Predicate<Section> ends) {
    SectionConfig config = SectionConfig.parse(text);
    List<String> notes = new ArrayList<>();
    for (Section section : config.sections()) {
      List<String> named =
          Arrays.stream(SEPARATOR.split(section.get(NODES).orElse("")))
              .filter(one -> !one.isEmpty())
              .toList();
      List<String> others =
          named.stream().filter(one -> !one.replaceFirst(":.*", "").equals(node.value())).toList();
      if (others.size() == named.size()) {
        continue;
      }
      if (!others.isEmpty()) {
        config = config.with(section.with(NODES, String.join(",", others)));
      } else if (ends.test(section)) {
        config = config.without(section.id());
      } else {
        notes.add(
            "'"
                + section.id()
                + "' lists only node "
                + node
                + ": add other nodes to it, or remove it");
      }
    }
    return new ConfigWithoutNode(config.text(), notes);
  }

  /**
   * {@code ha/fence.cfg}: removes the node's connections and settings, and the devices that served
   * no other node.
   */
  static ConfigWithoutNode fenceDevices(String text, NodeName node) {
    List<String> lines = text.lines().toList();
    Set<String> its = new HashSet<>();
    Set<String> others = new HashSet<>();
    for (String line : lines) {
      if (first(line).equals("connect")) {
        (connects(line, node) ? its : others).add(device(line));
      }
    }
    its.removeAll(others);
    return of(
        joined(
            lines.stream()
                .filter(line ->
                    !Set.of("connect", "options").contains(first(line)) || !connects(line, node))
                .filter(line -> !first(line).equals("device") || !its.contains(device(line)))
                .toList()));
  }

  private static String first(String line) {
    return line.strip().split("\\s", 2)[0];
  }

  private static boolean connects(String line, NodeName node) {
    return Arrays.asList(line.replace("\"", "").strip().split("\\s+")).contains("node=" + node);
  }

  private static String device(String line) {
    String[] words = line.strip().split("\\s+");
    return words.length < 2 ? "" : words[1].replaceFirst(":[0-9]+$", "");
  }

  /** {@code priv/known_hosts}: all lines with a key of the node, whatever name they give it. */
  static ConfigWithoutNode knownHost(String text, NodeName node) {
    Set<String> keys =
        text.lines()
            .map(String::strip)
            .filter(
                line -> Arrays.asList(line.split("\\s", 2)[0].split(",")).contains(node.value()))
            .map(line -> line.replaceFirst("^\\S+\\s+", ""))
            .collect(Collectors.toSet());
    return of(
        joined(
            text.lines()
                .filter(line -> !keys.contains(line.strip().replaceFirst("^\\S+\\s+", "")))
                .toList()));
  }

  /** {@code priv/authorized_keys}: the key of root on the node. */
  static ConfigWithoutNode authorizedKey(String text, NodeName node) {
    return of(
        joined(
            text.lines().filter(line -> !line.strip().endsWith(" root@" + node.value())).toList()));
  }

  private static String joined(List<String> lines) {
    return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
  }
}
