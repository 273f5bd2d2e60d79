package org.quorate.ha.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.ServiceId;

/** The lists in rules and groups: {@code vm:100,ct:101} and {@code node1:2,node2}. */
public final class Lists {
  /** More resources or nodes than any cluster has; rejects files crafted to exhaust memory. */
  private static final int LENGTH_MAX = 20_000;

  private static final Pattern SEPARATOR = Pattern.compile("[,;\\s]+");
  private static final Pattern NODE = Pattern.compile("([^:]+)(?::([0-9]{1,9}))?");

  private Lists() {}

  /**
   * Parses resources; a bare VMID is not accepted.
   *
   * @throws InvalidInput naming the invalid item, or if the list is empty
   */
  public static SortedSet<ServiceId> resources(String text) {
    SortedSet<ServiceId> resources = new TreeSet<>();
    for (String part : parts(text)) {
      if (part.indexOf(':') < 0) {
        throw new InvalidInput(
            Message.of(
                "ha-rule.invalid-resource",
                "'{value}' is not a resource: use vm:ID or ct:ID",
                Quoted.of(part)));
      }
      resources.add(ServiceId.parse(part));
    }
    if (resources.isEmpty()) {
      throw new InvalidInput(
          Message.of("ha-rule.no-resources", "the list of resources is empty: use vm:ID,ct:ID"));
    }
    return resources;
  }

  /**
   * Parses nodes with their priorities; the default is 0.
   *
   * @throws InvalidInput naming the invalid item, or if the list is empty
   */
  public static SortedMap<NodeName, Integer> nodes(String text) {
    SortedMap<NodeName, Integer> nodes = new TreeMap<>();
    for (String part : parts(text)) {
      Matcher m = NODE.matcher(part);
      if (!m.matches()) {
        throw new InvalidInput(
            Message.of(
                "ha-rule.invalid-node",
                "'{value}' is not a node with a priority: use NODE or NODE:NUMBER",
                Quoted.of(part)));
      }
      nodes.put(new NodeName(m.group(1)), m.group(2) == null ? 0 : Integer.parseInt(m.group(2)));
    }
    if (nodes.isEmpty()) {
      throw new InvalidInput(
          Message.of("ha-rule.no-nodes", "the list of nodes is empty: use NODE1,NODE2:PRIORITY"));
    }
    return nodes;
  }

  static String text(SortedSet<ServiceId> resources) {
    return String.join(",", resources.stream().map(ServiceId::toString).toList());
  }

  static String text(SortedMap<NodeName, Integer> nodes) {
    List<String> parts = new ArrayList<>();
    for (Map.Entry<NodeName, Integer> entry : nodes.entrySet()) {
      int priority = entry.getValue();
      parts.add(priority == 0 ? entry.getKey().value() : entry.getKey() + ":" + priority);
    }
    return String.join(",", parts);
  }

  private static List<String> parts(String text) {
    List<String> parts =
        SEPARATOR.splitAsStream(text.strip()).filter(part -> !part.isEmpty()).toList();
    if (parts.size() > LENGTH_MAX) {
      throw new InvalidInput(
          Message.of(
              "ha-rule.list-too-long",
              "the list exceeds the limit of {max} nodes or resources",
              LENGTH_MAX));
    }
    return parts;
  }
}
