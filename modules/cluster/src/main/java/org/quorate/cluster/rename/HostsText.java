package org.quorate.cluster.rename;

import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.NodeName;

/** Edits hosts(5). Comments, spacing and the lines of other hosts are kept. */
final class HostsText {
  private static final Pattern ENTRY = Pattern.compile("(?md)^([ \\t]*+)([^#\\s]++)([^#\\n]*+)");

  private HostsText() {}

  private static Pattern name(NodeName node, String domain) {
    return Pattern.compile(
        "(?i)(?<=\\s)" + Pattern.quote(node.value()) + "(?=" + domain + "(?:\\s|$))");
  }

  /** A line without the bare name may be that of a BMC, such as {@code node1.ipmi.example.org}. */
  private static boolean isOf(MatchResult entry, NodeName node) {
    return name(node, "").matcher(entry.group(3)).find();
  }

  /** The addresses that the file gives the node. */
  static List<String> addresses(String text, NodeName node) {
    return ENTRY
        .matcher(text)
        .results()
        .filter(entry -> isOf(entry, node))
        .map(entry -> entry.group(2))
        .toList();
  }

  static String renamed(String text, NodeName from, NodeName to) {
    Pattern names = name(from, "(?:\\.\\S*)?");
    return edited(
        text, from, entry -> entry.group(2) + names.matcher(entry.group(3)).replaceAll(to.value()));
  }

  /** Replaces the node's previous address, and those of the new one's family. */
  static String readdressed(String text, NodeName node, String previous, String address) {
    return edited(
        text,
        node,
        entry -> {
          String old = entry.group(2);
          boolean replaced = old.equals(previous) || old.contains(":") == address.contains(":");
          return (replaced ? address : old) + entry.group(3);
        });
  }

  private static String edited(String text, NodeName node, Function<MatchResult, String> edit) {
    return ENTRY
        .matcher(text)
        .replaceAll(entry ->
            Matcher.quoteReplacement(
                isOf(entry, node) && !entry.group(3).contains("localhost")
                    ? entry.group(1) + edit.apply(entry)
                    : entry.group()));
  }

  /** Appends a line unless the node has this address. */
  static String including(String text, NodeName node, String address) {
    return addresses(text, node).contains(address)
        ? text
        : text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + address + " " + node + "\n";
  }
}
