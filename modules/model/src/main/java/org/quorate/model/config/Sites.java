package org.quorate.model.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.io.ErrorText;

/**
 * {@code ha/quorate-sites.cfg}: the failure domains: nodes that one fire, power failure or cable
 * can take down together. Proxmox VE's daemons do not read this file.
 *
 * <pre>
 * site: east
 * &lt;TAB&gt;nodes node1,node2,node3
 * </pre>
 *
 * A section that cannot be read has no effect, and a node is at the first site that names it; both
 * are in {@link #problems()}. Immutable.
 */
public final class Sites {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "ha/quorate-sites.cfg";

  /** The sites if the file does not exist. */
  public static final Sites NONE = new Sites(SectionConfig.empty());

  private static final String TYPE = "site";
  private static final String NODES = "nodes";

  /** Ceph also uses these names for its CRUSH buckets. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,62}");

  private final SectionConfig file;
  private final SortedMap<NodeName, String> siteOf = new TreeMap<>();
  private final List<FileNotice> problems = new ArrayList<>();

  private Sites(SectionConfig file) {
    this.file = file;
    file.problems().forEach(problem -> problems.add(problem.in(PATH)));
    for (Section section : file.sections()) {
      try {
        read(section);
      } catch (InvalidInput bad) {
        problems.add(
            section.notice(
                PATH,
                Message.of(
                    "site-file.ignored",
                    "'{id}' has no effect: {cause}",
                    section.id(),
                    ErrorText.message(bad))));
      }
    }
  }

  /** Reads any text. */
  public static Sites parse(String text) {
    return text.isBlank() ? NONE : new Sites(SectionConfig.parse(text));
  }

  private void read(Section section) {
    if (!section.type().equals(TYPE)) {
      throw new InvalidInput(Message.of("site.wrong-type", "its type is not {type}", TYPE));
    }
    String site = checked(section.id());
    List<NodeName> nodes = new ArrayList<>();
    for (String name : section.get(NODES).orElse("").split("[,;\\s]+", -1)) {
      if (!name.isEmpty()) {
        nodes.add(new NodeName(name));
      }
    }
    if (nodes.isEmpty()) {
      throw new InvalidInput(Message.of("site.nodes-missing", "option 'nodes' is missing"));
    }
    for (NodeName node : nodes) {
      String other = siteOf.putIfAbsent(node, site);
      if (other != null && !other.equals(site)) {
        problems.add(
            section.notice(
                PATH,
                Message.of(
                    "site-file.node-twice",
                    "{node} already belongs to site '{other}' and cannot also be in '{site}'",
                    node,
                    other,
                    site)));
      }
    }
  }

  private static String checked(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new InvalidInput(
          Message.of(
              "site.invalid-name",
              "'{name}' is not a valid name: use a letter, then letters, digits, - and _",
              Quoted.of(name)));
    }
    return name;
  }

  /** A node's site; empty = not configured. */
  public Optional<String> of(NodeName node) {
    return Optional.ofNullable(siteOf.get(node));
  }

  /** Whether both nodes are configured at the same site. */
  public boolean together(NodeName one, NodeName other) {
    String site = siteOf.get(one);
    return site != null && site.equals(siteOf.get(other));
  }

  /** Every site with its nodes. */
  public SortedMap<String, SortedSet<NodeName>> all() {
    SortedMap<String, SortedSet<NodeName>> all = new TreeMap<>();
    siteOf.forEach((node, site) -> all.computeIfAbsent(site, same -> new TreeSet<>()).add(node));
    return Collections.unmodifiableSortedMap(all);
  }

  /** Sections, lines and nodes without effect. */
  public List<FileNotice> problems() {
    return List.copyOf(problems);
  }

  /** Whether there is a section of this name, readable or not. */
  public boolean has(String site) {
    return file.section(site).isPresent();
  }

  /**
   * A copy in which the site has exactly these nodes.
   *
   * @throws InvalidInput if one of them is at another site, or the name is invalid
   */
  public Sites with(String site, Collection<NodeName> nodes) {
    if (nodes.isEmpty()) {
      throw new InvalidInput(
          Message.of("site.empty", "site '{site}' needs at least one node", Quoted.of(site)));
    }
    for (NodeName node : nodes) {
      String other = siteOf.get(node);
      if (other != null && !other.equals(site)) {
        throw new InvalidInput(
            Message.of(
                "site.node-taken",
                "{node} already belongs to site '{other}': remove it from that site first, or remove the site",
                node,
                other));
      }
      if (node.value().equals(site)) {
        throw new InvalidInput(
            Message.of(
                "site.named-like-node",
                "a site cannot have the same name as its node '{node}'",
                node));
      }
    }
    List<String> names = new TreeSet<>(nodes).stream().map(NodeName::value).toList();
    Section section =
        file.section(checked(site))
            .filter(one -> one.type().equals(TYPE))
            .orElseGet(() -> Section.of(TYPE, site));
    return new Sites(file.with(section.with(NODES, String.join(",", names))));
  }

  /** Without the site of this name. */
  public Sites without(String site) {
    return new Sites(file.without(site));
  }

  public String text() {
    return file.text();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Sites sites && sites.text().equals(text());
  }

  @Override
  public int hashCode() {
    return text().hashCode();
  }

  /** The nodes by their sites, for logs. */
  @Override
  public String toString() {
    Map<String, SortedSet<NodeName>> all = all();
    return all.toString();
  }
}
