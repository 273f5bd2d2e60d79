package org.quorate.firewall.nft;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.firewall.nft.ObjectName.Kind;

/** The content of the firewall's tables. Each script is one transaction for {@code nft -f}. */
public final class Ruleset {
  public static final Ruleset EMPTY = new Ruleset(Map.of(), Map.of(), false);

  /** The group of nfnetlink_log; other loggers use 0. A prefix is "VMID LEVEL CHAIN VERDICT". */
  public static final int LOG_GROUP = 8006;

  private final Map<ObjectName, Definition> objects;
  private final Map<String, Long> sysctls;
  private final boolean logs;

  Ruleset(Map<ObjectName, Definition> objects, Map<String, Long> sysctls, boolean logs) {
    this.objects = objects;
    this.sysctls = Map.copyOf(sysctls);
    this.logs = logs;
  }

  /** By their path below {@code /proc/sys}. Some exist only after the rules are loaded. */
  public Map<String, Long> sysctls() {
    return sysctls;
  }

  Map<ObjectName, Definition> objects() {
    return objects;
  }

  public boolean logs() {
    return logs;
  }

  public boolean isEmpty() {
    return objects.isEmpty();
  }

  /**
   * Replaces the tables, whatever their state. If they exist, a packet may pass between the old and
   * the new hooks at the moment of the commit; the other scripts keep the hooks.
   */
  public String script() {
    StringBuilder script = new StringBuilder();
    for (NftTable table : NftTable.values()) {
      script.append("add table " + table.text() + "\ndelete table " + table.text() + "\n");
    }
    declare(objects, script);
    return script.toString();
  }

  /** Changes only what differs from the loaded ruleset; empty if nothing does. */
  public String changesFrom(Ruleset before) {
    StringBuilder script = new StringBuilder();
    Map<ObjectName, Definition> added = new LinkedHashMap<>();
    for (var object : objects.entrySet()) {
      ObjectName name = object.getKey();
      Definition next = object.getValue();
      Definition old = before.objects.get(name);
      if (old == null) {
        added.put(name, next);
      } else if (!old.header().equals(next.header())) {
        return script();
      } else if (!old.entries().equals(next.entries())) {
        if (name.kind() == Kind.CHAIN) {
          script.append(name.command("flush"));
          added.put(name, next);
        } else {
          deleteElements(name, missing(old, next), script);
          added.put(name, new Definition(next.header(), missing(next, old)));
        }
      }
    }
    declare(added, script);
    deleteObsolete(before.objects.keySet(), script);
    return script.toString();
  }

  /** Rewrites tables of which only the objects' names are known. */
  public String replacing(Collection<ObjectName> existing) {
    if (existing.isEmpty() || !existing.stream().allMatch(one -> one.name().matches("[a-z]\\w*"))) {
      return script();
    }
    StringBuilder script = new StringBuilder();
    flush(existing.stream().filter(this::isRewritten).toList(), script);
    declare(objects, script);
    deleteObsolete(existing, script);
    return script.toString();
  }

  /** A set that the kernel fills keeps its elements, such as the guests' connections. */
  private boolean isRewritten(ObjectName name) {
    Definition definition = objects.get(name);
    return definition != null && !definition.header().contains("flags dynamic");
  }

  private static List<String> missing(Definition from, Definition in) {
    Set<String> present = new HashSet<>(in.entries());
    return from.entries().stream().filter(entry -> !present.contains(entry)).toList();
  }

  private static void deleteElements(ObjectName set, List<String> elements, StringBuilder script) {
    if (!elements.isEmpty()) {
      script.append("delete element " + set.table().text() + " " + set.name());
      script.append(
          elements.stream()
              .map(element -> element.split(" : ", 2)[0])
              .collect(Collectors.joining(", ", " { ", " }\n")));
    }
  }

  private static void flush(List<ObjectName> names, StringBuilder script) {
    names.stream()
        .filter(name -> name.kind() != Kind.HELPER)
        .forEach(name -> script.append(name.command("flush")));
  }

  private void deleteObsolete(Collection<ObjectName> existing, StringBuilder script) {
    for (NftTable table : NftTable.values()) {
      List<ObjectName> obsolete =
          existing.stream()
              .filter(name -> name.table() == table && !objects.containsKey(name))
              .sorted(Comparator.comparing(ObjectName::kind))
              .toList();
      if (uses(objects, table)) {
        // Releases their references. A set stays filled for the packets that still see old rules.
        flush(obsolete.stream().filter(name -> name.kind() != Kind.SET).toList(), script);
        obsolete.forEach(name -> script.append(name.command("delete")));
      } else if (!obsolete.isEmpty()) {
        script.append("delete table " + table.text() + "\n");
      }
    }
  }

  private static boolean uses(Map<ObjectName, Definition> objects, NftTable table) {
    return objects.keySet().stream().anyMatch(name -> name.table() == table);
  }

  private static void declare(Map<ObjectName, Definition> objects, StringBuilder script) {
    for (NftTable table : NftTable.values()) {
      if (uses(objects, table)) {
        script.append("table " + table.text() + " {\n");
        objects.forEach((name, definition) -> {
          if (name.table() == table) {
            declare(name, definition, script);
          }
        });
        script.append("}\n");
      }
    }
  }

  private static void declare(ObjectName name, Definition definition, StringBuilder script) {
    script.append('\t').append(name.kind().keyword).append(' ').append(name.name()).append(" {\n");
    if (!definition.header().isEmpty()) {
      script.append("\t\t").append(definition.header()).append(";\n");
    }
    if (name.kind() == Kind.CHAIN) {
      definition.entries().forEach(rule -> script.append("\t\t").append(rule).append('\n'));
    } else if (!definition.entries().isEmpty()) {
      script
          .append("\t\telements = { ")
          .append(String.join(",\n\t\t\t", definition.entries()))
          .append(" }\n");
    }
    script.append("\t}\n");
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Ruleset that
        && objects.equals(that.objects)
        && sysctls.equals(that.sysctls);
  }

  @Override
  public int hashCode() {
    return objects.hashCode();
  }
}
