package org.quorate.corosync.conf;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.FileText;

/** What can still be read from a corosync.conf that Corosync rejects. Braces are not trusted. */
public final class InvalidConf {
  private static final Pattern SETTING = Pattern.compile("(\\w{1,30})\\s*:\\s*([!-z][ -z]{0,254})");

  /**
   * The options of votequorum(5) and corosync-qdevice(8) that decide which partition has quorum.
   */
  private static final List<String> QUORUM_OPTIONS =
      List.of(
          "model",
          "votes",
          "algorithm",
          "host",
          "port",
          "tie_breaker",
          "expected_votes",
          "expected_votes_tracking",
          "two_node",
          "wait_for_all",
          "last_man_standing",
          "auto_tie_breaker",
          "auto_tie_breaker_node",
          "allow_downscale");

  private final List<Map<String, String>> nodes = new ArrayList<>();
  private final Map<String, String> others = new HashMap<>();

  /** Accepts any content. */
  public InvalidConf(byte[] file) {
    Map<String, String> node = new TreeMap<>();
    for (String line : FileText.of(file).text().lines().limit(ConfParser.LINES_MAX / 4).toList()) {
      Matcher setting = SETTING.matcher(line.strip());
      if (line.strip().matches("\\}|node\\s*\\{.*")) {
        node = new TreeMap<>();
      } else if (setting.matches()
          && setting.group(1).matches("name|nodeid|quorum_votes|ring[0-7]_addr")) {
        if (node.isEmpty()) {
          nodes.add(node);
        }
        node.put(setting.group(1), setting.group(2));
      } else if (setting.matches()) {
        others.put(setting.group(1), setting.group(2));
      }
    }
  }

  /**
   * The cluster's name and the nodes that are readable. It has version 0, so every real file is
   * newer.
   */
  public CorosyncConf outline() {
    List<ConfItem> readable = new ArrayList<>();
    for (Map<String, String> node : nodes) {
      ConfItem.Section section = ConfItem.Section.empty("node", 1);
      for (Map.Entry<String, String> setting : node.entrySet()) {
        section = section.with(setting.getKey(), setting.getValue());
      }
      if (isReadable(section)) {
        readable.add(section);
      }
    }
    return CorosyncConf.parse(
        Stream.of(
                ConfItem.Section.empty("nodelist", 0).withItems(readable),
                ConfItem.Section.empty("totem", 0)
                    .with("cluster_name", others.getOrDefault("cluster_name", "")))
            .flatMap(ConfItem::lines)
            .collect(Collectors.joining("\n")));
  }

  private static boolean isReadable(ConfItem.Section node) {
    try {
      var unused = new ListedNode(node).read();
      return true;
    } catch (InvalidInput damaged) {
      return false;
    }
  }

  /**
   * Whether a valid file may take this one's place. An older one must have the same nodes and
   * votes: this file may be in effect on other nodes, and other votes could give two partitions
   * quorum. It must also have all host names of this one, which may be rejected only because DNS is
   * down.
   */
  public boolean mayBeReplacedBy(byte[] valid) {
    InvalidConf other = new InvalidConf(valid);
    return (version() > 0 && other.version() >= version())
        || (voters().equals(other.voters())
            && QUORUM_OPTIONS.stream().allMatch(key -> option(key).equals(other.option(key)))
            && other.hostNames().containsAll(hostNames()));
  }

  private String option(String key) {
    return others.getOrDefault(key, key.equals("wait_for_all") ? option("two_node") : "0");
  }

  private List<String> hostNames() {
    return nodes.stream()
        .flatMap(node -> node.entrySet().stream())
        .filter(setting -> setting.getKey().startsWith("ring"))
        .map(Map.Entry::getValue)
        .filter(address -> LinkAddress.isHostName(address.replaceFirst("\\.$", "")))
        .toList();
  }

  private long version() {
    String version = others.getOrDefault("config_version", "");
    return version.matches("[0-9]{1,18}") ? Long.parseLong(version) : 0;
  }

  private List<String> voters() {
    return nodes.stream()
        .map(node ->
            node.getOrDefault("name", node.getOrDefault("ring0_addr", ""))
                + " "
                + node.getOrDefault("quorum_votes", "1"))
        .sorted()
        .toList();
  }
}
