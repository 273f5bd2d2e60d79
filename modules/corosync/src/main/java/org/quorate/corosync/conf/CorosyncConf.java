package org.quorate.corosync.conf;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.config.FileText;

/**
 * A corosync.conf. Unknown content is preserved in place, and an unedited file is written back byte
 * for byte. Every edit returns a new instance with config_version increased by one.
 *
 * <p>Any file that Corosync accepts can be parsed. A value that Quorate needs but cannot use is
 * rejected, with its line number, by the method that accesses it.
 */
public final class CorosyncConf {
  /** The file size limit of /etc/pve, far more than any node list needs. */
  public static final int BYTES_MAX = 1 << 20;

  private record Parsed(ByteBuffer bytes, CorosyncConf conf) {}

  /** The last file that was parsed; several periodic checks read the same. */
  private static volatile @Nullable Parsed last;

  private final FileText file;
  private final ConfItem.Section root;
  private final ConfItem.Section totem;
  private final List<ListedNode> listed;

  private CorosyncConf(FileText file) {
    this.file = file;
    this.root = ConfParser.parse(file.text());
    this.totem = root.merged("totem");
    this.listed = root.merged("nodelist").sections("node").map(ListedNode::new).toList();
    if (root.sections("totem").findFirst().isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "corosync.no-totem", "corosync.conf has no section 'totem': Corosync needs one"));
    }
  }

  /**
   * @throws InvalidInput naming the first line that is broken
   */
  public static CorosyncConf parse(String text) {
    return parse(text.getBytes(StandardCharsets.UTF_8));
  }

  /** As {@link #parse(String)}, from the bytes of a file that a user may have edited. */
  public static CorosyncConf parse(byte[] file) {
    if (file.length > BYTES_MAX) {
      throw new InvalidInput(
          Message.of(
              "corosync.too-large",
              "corosync.conf is larger than the limit of {max} bytes",
              BYTES_MAX));
    }
    Parsed known = last;
    if (known == null || !known.bytes().equals(ByteBuffer.wrap(file))) {
      byte[] copy = file.clone();
      CorosyncText.requireLines(copy);
      known = new Parsed(ByteBuffer.wrap(copy), new CorosyncConf(FileText.of(copy)));
      last = known;
    }
    return known.conf();
  }

  /** The configuration of a cluster of one node. */
  public static CorosyncConf create(NewCluster cluster) {
    return parse(ConfTemplate.create(cluster));
  }

  ConfItem.Section root() {
    return root;
  }

  public String clusterName() {
    return totem.value("cluster_name").orElse("");
  }

  /**
   * Grows with every edit; the highest one of the cluster is in force. An unsigned number: compare
   * it with {@link Long#compareUnsigned}.
   */
  public long configVersion() {
    Optional<ConfItem.Key> version = totem.key("config_version");
    try {
      return version.map(key -> Long.parseUnsignedLong(key.value())).orElse(0L);
    } catch (NumberFormatException text) {
      throw ListedNode.at(
          version.map(ConfItem.Key::lineNumber).orElse(0),
          new InvalidInput(
              Message.of(
                  "corosync.invalid-version",
                  "'config_version: {value}' is not a number",
                  Quoted.of(version.map(ConfItem.Key::value).orElse("")))));
    }
  }

  /**
   * Whether this is the example from Debian's corosync package rather than a cluster's file: one
   * node reachable only from itself, and no version.
   */
  public boolean isExample() {
    return listed.size() == 1
        && listed.getFirst().called().equals("node1")
        && listed.getFirst().section().value("ring0_addr").filter("127.0.0.1"::equals).isPresent()
        && totem.key("config_version").isEmpty();
  }

  /** The transport; knet by default. */
  public String transport() {
    return totem.value("transport").orElse("knet");
  }

  /**
   * The votes that a quorum device adds to the nodes' votes; 0 without one. The default is the
   * maximum for any algorithm: the nodes' votes minus one (corosync-qdevice(8)).
   */
  public int deviceVotes() {
    ConfItem.Section device = root.merged("quorum").merged("device");
    if (device.items().isEmpty()) {
      return 0;
    }
    return device
        .key("votes")
        .map(key -> ListedNode.number(key, Integer.MAX_VALUE))
        .orElseGet(() -> Math.max(0, nodes().stream().mapToInt(ConfNode::votes).sum() - 1));
  }

  /**
   * Whether Corosync derives the quorum device's votes, as {@code lms} requires. It then starts
   * only if each node has one vote.
   */
  public boolean needsOneVotePerNode() {
    ConfItem.Section device = root.merged("quorum").merged("device");
    return device.key("model").isPresent() && device.key("votes").isEmpty();
  }

  /** The host of the witness that the quorum device asks; empty without such a device. */
  public Optional<String> witness() {
    return root.merged("quorum").merged("device").merged("net").value("host");
  }

  /** The witness's voting algorithm; empty if the file does not specify one. */
  public String witnessAlgorithm() {
    return root.merged("quorum").merged("device").merged("net").value("algorithm").orElse("");
  }

  /**
   * Returns a copy with a quorum device that uses a witness. An even number of nodes gets one more
   * vote, which goes to one half in a split; an odd number gets enough votes for a single node to
   * keep quorum.
   */
  public CorosyncConf withWitness(String host) {
    boolean even = nodes().stream().filter(node -> node.votes() > 0).count() % 2 == 0;
    ConfItem.Section net =
        ConfItem.Section.empty("net", 2)
            .with("algorithm", even ? "ffsplit" : "lms")
            .with("host", host)
            .with("tls", "on");
    ConfItem.Section device = ConfItem.Section.empty("device", 1).with("model", "net");
    ConfItem.Section made = (even ? device.with("votes", 1) : device).withSection(net);
    return edited(
        "quorum",
        r -> {
          ConfItem.Section bare = r.editing("quorum", CorosyncConf::withoutDevices);
          // two_node lets each node keep quorum alone, which must not be combined with a witness.
          ConfItem.Section counted =
              bare.merged("quorum").key("two_node").isPresent()
                  ? bare.setting("quorum", "two_node", "0")
                  : bare;
          return counted.editingFirst("quorum", quorum -> quorum.withSection(made));
        });
  }

  /** Without a quorum device. */
  public CorosyncConf withoutWitness() {
    return edited("quorum", r -> r.editing("quorum", CorosyncConf::withoutDevices));
  }

  /** Without {@code two_node}, under which a node waits for the other one after each start. */
  public CorosyncConf withoutTwoNode() {
    return root.merged("quorum").key("two_node").isPresent()
        ? edited("quorum", r -> r.setting("quorum", "two_node", "0"))
        : this;
  }

  private static ConfItem.Section withoutDevices(ConfItem.Section quorum) {
    return quorum.withoutSections(section -> section.name().equals("device"));
  }

  /**
   * In the file's order.
   *
   * @throws InvalidInput naming the first node that lacks what Quorate needs
   */
  public List<ConfNode> nodes() {
    return listed.stream().map(ListedNode::read).toList();
  }

  public Optional<ConfNode> node(NodeName name) {
    return listed.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .map(ListedNode::read);
  }

  /**
   * This host in the node list, found as Corosync finds it.
   *
   * @param ownAddress whether an address, or a name for one, is this host's
   */
  public Optional<LocalNode> local(NodeName host, Predicate<String> ownAddress) {
    return LocalNode.find(listed, host, ownAddress);
  }

  /**
   * With one more node, under the lowest free node id.
   *
   * @throws InvalidInput when the name or an address is taken, or the links are not the cluster's
   */
  public CorosyncConf withNode(NodeName name, int votes, SortedMap<Integer, LinkAddress> links) {
    return withNode(new ConfNode(name, freeNodeId(Set.of()), votes, links));
  }

  /** As above, under a chosen node id. */
  public CorosyncConf withNode(ConfNode added) {
    List<ConfNode> nodes = nodes();
    added.requireDistinctFrom(nodes);
    if (transport().equals("knet")) {
      added.requireKnetId();
    }
    for (ConfNode other : nodes) {
      if (!other.links().keySet().equals(added.links().keySet())) {
        throw new InvalidInput(
            Message.of(
                "corosync.links-differ",
                "This cluster uses the links [{links}]: give {node} an address on each of them",
                other.links().keySet(),
                added.name()));
      }
    }
    return edited(
        "nodelist",
        r ->
            r.editingFirst(
                "nodelist",
                list ->
                    list.withSection(
                        ConfTemplate.node(
                            added.name().value(), added.nodeId(), added.votes(), added.links()))));
  }

  /**
   * Without a node.
   *
   * @throws InvalidInput when there is no such node, or no other
   */
  public CorosyncConf withoutNode(NodeName name) {
    if (listed.stream().noneMatch(node -> node.name().equals(name))) {
      throw new InvalidInput(
          Message.of(
              "corosync.node-missing",
              "Node {node} is not in the cluster: its nodes are {nodes}",
              name,
              names()));
    }
    if (listed.size() == 1) {
      throw new InvalidInput(
          Message.of(
              "corosync.last-node",
              "Cannot remove node {node}: it is the last node of the cluster",
              name));
    }
    return edited(
        "nodelist",
        r ->
            r.editing(
                "nodelist",
                list ->
                    list.withoutSections(
                        s -> s.name().equals("node") && new ListedNode(s).name().equals(name))));
  }

  /**
   * With another number of votes for a node.
   *
   * @throws InvalidInput when there is no such node
   */
  public CorosyncConf withVotes(NodeName name, int votes) {
    if (node(name).isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "corosync.node-missing",
              "Node {node} is not in the cluster: its nodes are {nodes}",
              name,
              names()));
    }
    return edited(
        "nodelist",
        r -> eachNode(r, (node, s) -> node.equals(name) ? s.with("quorum_votes", votes) : s));
  }

  /**
   * With one more link.
   *
   * @param addresses of all nodes on it
   * @throws InvalidInput when it is there, or a node has no address
   */
  public CorosyncConf withLink(int link, SortedMap<NodeName, LinkAddress> addresses) {
    return withLink(link, addresses, Map.of());
  }

  /** As above, with {@link #linkSettings}. */
  public CorosyncConf withLink(
      int link, SortedMap<NodeName, LinkAddress> addresses, Map<String, String> settings) {
    for (ConfNode node : nodes()) {
      if (node.links().containsKey(link) || !addresses.containsKey(node.name())) {
        throw new InvalidInput(
            Message.of(
                "corosync.link-incomplete",
                "Link {link} needs an unused link number and an address for node {node}",
                link,
                node.name()));
      }
    }
    return edited(
        "totem",
        r ->
            eachNode(
                    r,
                    (node, s) ->
                        s.with(ring(link), Objects.requireNonNull(addresses.get(node)).value()))
                .editingFirst("totem", t -> t.withSection(interfaceOf(link, settings))));
  }

  private static ConfItem.Section interfaceOf(int link, Map<String, String> settings) {
    ConfItem.Section section = ConfItem.Section.empty("interface", 1).with("linknumber", link);
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      section = section.with(setting.getKey(), setting.getValue());
    }
    return section;
  }

  private static boolean isInterface(ConfItem.Section section, int link) {
    return section.name().equals("interface")
        && section
            .value("linknumber")
            .or(() -> section.value("ringnumber"))
            .orElse("0")
            .equals(Integer.toString(link));
  }

  /** The options of a link's {@code interface} section, without its number and network. */
  public Map<String, String> linkSettings(int link) {
    Map<String, String> settings = new TreeMap<>();
    totem
        .sections("interface")
        .filter(s -> isInterface(s, link))
        .flatMap(ConfItem.Section::keys)
        .forEach(key -> settings.put(key.name(), key.value()));
    settings.keySet().removeAll(Set.of("linknumber", "ringnumber", "bindnetaddr"));
    return settings;
  }

  /**
   * With another name for a node, which keeps its ID.
   *
   * @throws InvalidInput when there is no such node, or the name is taken
   */
  public CorosyncConf withNodeRenamed(NodeName from, NodeName to) {
    if (node(from).isEmpty() || node(to).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "corosync.not-renamed",
              "Cannot rename node {from} to {to}: the cluster's nodes are {nodes}",
              from,
              to,
              names()));
    }
    return edited(
        "nodelist",
        r -> eachNode(r, (node, s) -> node.equals(from) ? s.with("name", to.value()) : s));
  }

  /**
   * Without a link.
   *
   * @throws InvalidInput when it is the last
   */
  public CorosyncConf withoutLink(int link) {
    if (nodes().stream().anyMatch(node -> node.links().keySet().equals(Set.of(link)))) {
      throw new InvalidInput(
          Message.of(
              "corosync.last-link", "Link {link} is the last one and cannot be removed", link));
    }
    return edited(
        "totem",
        r ->
            eachNode(r, (node, s) -> s.without(ring(link)))
                .editing("totem", t -> t.withoutSections(s -> isInterface(s, link))));
  }

  private static String ring(int link) {
    return "ring" + link + "_addr";
  }

  private static ConfItem.Section eachNode(
      ConfItem.Section root, BiFunction<NodeName, ConfItem.Section, ConfItem.Section> edit) {
    return root.editing(
        "nodelist", list -> list.editing("node", s -> edit.apply(new ListedNode(s).name(), s)));
  }

  /** With one setting of the totem section, for example {@code token}. */
  public CorosyncConf withTotem(String key, String value) {
    if (!key.matches("[a-z0-9_]{1,64}") || !value.matches("[A-Za-z0-9_.,:/ -]{1,200}")) {
      throw new InvalidInput(
          Message.of(
              "corosync.invalid-totem-setting",
              "'{setting}' is not a setting of the totem section",
              Quoted.of(key + ": " + value)));
    }
    return edited("totem", r -> r.setting("totem", key, value.strip()));
  }

  /** The file's text, lines ending with '\n'. */
  public String text() {
    return file.text();
  }

  /** The file, with the encoding and the line ends it came with. */
  public byte[] bytes() {
    return file.bytes();
  }

  @Override
  public String toString() {
    return text();
  }

  /** Re-parses the edited text, so that an edit cannot produce an unreadable file. */
  private CorosyncConf edited(String section, UnaryOperator<ConfItem.Section> edit) {
    if (root.sections(section).findFirst().isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "corosync.no-section", "corosync.conf has no section '{section}' to edit", section));
    }
    String next = Long.toUnsignedString(configVersion() + 1);
    ConfItem.Section changed = edit.apply(root).setting("totem", "config_version", next);
    return parse(
        file.bytes(
            changed.items().stream().flatMap(ConfItem::lines).collect(Collectors.joining("\n"))));
  }

  /**
   * The lowest unused node id.
   *
   * @param avoided further ids to skip
   */
  public int freeNodeId(Set<Integer> avoided) {
    Set<Integer> taken = nodes().stream().map(ConfNode::nodeId).collect(Collectors.toSet());
    int candidate = 1;
    while (taken.contains(candidate) || avoided.contains(candidate)) {
      candidate++;
    }
    return candidate;
  }

  private String names() {
    return listed.stream().map(n -> n.name().value()).collect(Collectors.joining(", "));
  }
}
