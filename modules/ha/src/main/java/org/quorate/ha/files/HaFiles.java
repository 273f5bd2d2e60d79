package org.quorate.ha.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceFile;
import org.quorate.fencing.agent.FenceOptions;
import org.quorate.ha.CommandBatch;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.probe.ProbesFile;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.Values;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.FileDigest;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.PropertyString;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.Workers;
import org.quorate.tree.Batch;
import org.quorate.tree.Tree;
import org.quorate.tree.TreeVersion;

/**
 * The files of the HA manager. Reading a missing file returns its empty value, an invalid file
 * throws InvalidInput with one sentence, and an IOException means that the file system did not
 * respond.
 */
public final class HaFiles {
  public static final String MANAGER_STATUS = "ha/manager_status";
  public static final String RESOURCES = "ha/resources.cfg";
  public static final String COMMANDS = "ha/crm_commands";
  public static final String FENCE = "ha/fence.cfg";
  public static final String DATACENTER = "datacenter.cfg";

  /**
   * Taken lines are kept in a file with this name and an id until their round completes, in case
   * the master dies.
   */
  private static final String COMMANDS_TAKEN = "crm_commands.taken";

  /** More lines are refused: the queue is emptied every 10 s at the latest. */
  private static final int COMMANDS_MAX = 10_000;

  private static final Map<String, String> GUEST_DIRECTORIES =
      Map.of(
          GuestType.VM.serviceType(),
          GuestType.VM.directory(),
          GuestType.CONTAINER.serviceType(),
          GuestType.CONTAINER.directory());

  private static final Pattern GUEST_FILE = Pattern.compile("([1-9][0-9]{2,8})\\.conf");

  /** The source texts of {@link Resources}. */
  private record ResourcesText(
      String text, Map<ServiceId, NodeName> homes, String held, String priorities, String order) {
    Resources parse() {
      Resources all = HeldStates.applied(Resources.read(text, homes), HeldStates.parse(held));
      return priorities.isBlank()
          ? all
          : PriorityFile.parse(priorities).applied(all, OrderFile.parse(order).rules());
    }
  }

  private record FenceText(String text, KnownNodes nodes) {}

  /** Without names, every node counts as known. */
  private record KnownNodes(Set<String> names) implements Predicate<NodeName> {
    @Override
    public boolean test(NodeName node) {
      return names.isEmpty() || names.contains(node.value());
    }
  }

  private record GuestDirectory(NodeName node, String type, List<String> files) {}

  private record Homes(TreeVersion.Guests version, Map<ServiceId, NodeName> nodes) {}

  /** The last listing, with the version that was read before it; null = none yet. */
  private volatile @Nullable Homes listed;

  private final Tree tree;
  private final ParseCache<List<String>, String> digests = new ParseCache<>();
  private final ParseCache<List<GuestDirectory>, Map<ServiceId, NodeName>> listedHomes =
      new ParseCache<>();
  private final PlacementFactsCache placementFacts = new PlacementFactsCache();
  private final ParseCache<String, SectionConfig> resourceSections = new ParseCache<>();
  private final boolean besideProxmoxVe;
  private final ParseCache<FenceText, FenceConfig> fence = new ParseCache<>();
  private final ParseCache<String, ConfSettings> corosync = new ParseCache<>();
  private final ParseCache<String, ManagerStatus> managerStatus = new ParseCache<>();
  private final ParseCache<ResourcesText, Resources> resources = new ParseCache<>();
  private final ParseCache<String, ProbesFile> probes = new ParseCache<>();
  private final Map<NodeName, ParseCache<String, LrmStatus>> lrmStatuses =
      new ConcurrentHashMap<>();

  public HaFiles(Tree tree) {
    this(tree, false);
  }

  private HaFiles(Tree tree, boolean besideProxmoxVe) {
    this.tree = tree;
    this.besideProxmoxVe = besideProxmoxVe;
  }

  /** For a Proxmox VE host, which replicates guests but publishes no replica state. */
  public static HaFiles besideProxmoxVe(Tree tree) {
    return new HaFiles(tree, true);
  }

  /** Whether Proxmox VE's programs run the guests of this host. */
  public boolean isBesideProxmoxVe() {
    return besideProxmoxVe;
  }

  public Tree tree() {
    return tree;
  }

  /** Of the concatenated texts; the last one is kept. */
  String digest(List<String> texts) {
    return digests.of(
        texts, all -> FileDigest.of(String.join("", all).getBytes(StandardCharsets.UTF_8)));
  }

  PlacementFactsCache placementFacts() {
    return placementFacts;
  }

  public ManagerStatus managerStatus() throws IOException {
    return tree.read(MANAGER_STATUS)
        .map(text -> managerStatus.of(text, StatusJson::manager))
        .orElseGet(ManagerStatus::empty);
  }

  public void write(ManagerStatus status) throws IOException {
    write(new Batch(), status);
  }

  void write(Batch before, ManagerStatus status) throws IOException {
    String text = StatusJson.text(status);
    tree.apply(before.directories("ha").replace(MANAGER_STATUS, text));
    managerStatus.remember(text, status);
  }

  public Optional<LrmStatus> lrmStatus(NodeName node) throws IOException {
    return tree.read(lrmPath(node))
        .filter(text -> !text.isBlank())
        .map(text ->
            lrmStatuses
                .computeIfAbsent(node, same -> new ParseCache<>())
                .of(text, StatusJson::lrm));
  }

  public void write(NodeName node, LrmStatus status) throws IOException {
    tree.apply(
        new Batch().directories("nodes/" + node).replace(lrmPath(node), StatusJson.text(status)));
  }

  public static String lrmPath(NodeName node) {
    return "nodes/" + node + "/lrm_status";
  }

  /** The node that holds each guest's configuration. */
  public Map<ServiceId, NodeName> homes() throws IOException {
    Optional<TreeVersion.Guests> version =
        besideProxmoxVe ? Optional.empty() : tree.guestsVersion();
    Homes last = listed;
    if (last != null && version.equals(Optional.of(last.version()))) {
      return last.nodes();
    }
    Map<ServiceId, NodeName> homes = listedHomes.of(guestDirectories(), HaFiles::homesIn);
    listed = version.map(before -> new Homes(before, homes)).orElse(null);
    return homes;
  }

  private List<GuestDirectory> guestDirectories() throws IOException {
    List<GuestDirectory> directories = new ArrayList<>();
    for (String name : tree.list("nodes")) {
      NodeName node = NodeName.of(name).orElse(null);
      if (node == null) {
        continue;
      }
      for (Map.Entry<String, String> kind : GUEST_DIRECTORIES.entrySet()) {
        directories.add(
            new GuestDirectory(
                node, kind.getKey(), tree.list("nodes/" + name + "/" + kind.getValue())));
      }
    }
    return directories;
  }

  private static Map<ServiceId, NodeName> homesIn(List<GuestDirectory> directories) {
    Map<ServiceId, NodeName> homes = new TreeMap<>();
    for (GuestDirectory directory : directories) {
      for (String file : directory.files()) {
        var id = GUEST_FILE.matcher(file);
        if (id.matches()) {
          homes.put(new ServiceId(directory.type(), id.group(1)), directory.node());
        }
      }
    }
    return Values.sorted(homes);
  }

  public Resources resources() throws IOException {
    Optional<String> text = tree.read(RESOURCES).filter(all -> !all.isBlank());
    if (text.isEmpty()) {
      return new Resources(Map.of(), List.of(), List.of());
    }
    String priorities = tree.read(PriorityFile.PATH).orElse("");
    String order = priorities.isBlank() ? "" : tree.read(OrderFile.PATH).orElse("");
    return resources.of(
        new ResourcesText(text.get(), homes(), heldStates(text.get()), priorities, order),
        ResourcesText::parse);
  }

  public PriorityFile priorities() throws IOException {
    return PriorityFile.parse(tree.read(PriorityFile.PATH).orElse(""));
  }

  private String heldStates(String resources) throws IOException {
    return resources.contains(RequestedState.IGNORED.text())
        ? tree.read(HeldStates.PATH).orElse("")
        : "";
  }

  public SectionConfig resourcesConfig() throws IOException {
    return tree.read(RESOURCES).map(this::resourcesConfig).orElseGet(SectionConfig::empty);
  }

  SectionConfig resourcesConfig(String text) {
    return resourceSections.of(text, SectionConfig::parse);
  }

  /** Call with the lock "domain-ha" held. */
  public void write(SectionConfig resources) throws IOException {
    tree.directories("ha");
    tree.write(RESOURCES, resources.text());
  }

  /** Call with the lock "domain-ha" held. */
  public void requestState(ServiceId sid, RequestedState state) throws IOException {
    SectionConfig config = resourcesConfig();
    Optional<Section> section = config.section(sid.name());
    if (section.isPresent()) {
      write(config.with(section.get().with("state", state.text())));
    }
  }

  public FenceConfig fence() throws IOException {
    Optional<String> text = tree.read(FENCE);
    return text.isEmpty()
        ? FenceConfig.empty()
        : fence.of(
            new FenceText(text.get(), knownNodes()),
            read -> FenceConfig.parse(read.text(), read.nodes()));
  }

  /** Writes the settings that only a new cluster gets; may be repeated. */
  public void writeNewClusterDefaults() throws IOException {
    FenceFile before = new FenceFile(tree.read(FENCE).orElse(""));
    FenceFile after = before.withDefault(FenceOptions.POWER_ON, "1");
    if (!after.equals(before)) {
      tree.directories("ha");
      tree.write(FENCE, after.text());
    }
    ImpairmentLine impairments = ImpairmentLine.read(tree);
    if (impairments.entries().isEmpty()) {
      tree.write(ProfileFiles.QUORATE, impairments.withRecommended().text());
    }
  }

  /** The cluster's nodes, and former ones whose directory remains; any name without a cluster. */
  private KnownNodes knownNodes() throws IOException {
    Set<String> names = new HashSet<>();
    corosync
        .of(tree.read("corosync.conf").orElse(""), ConfSettings::of)
        .section("nodelist")
        .sections("node")
        .forEach(node -> node.get("name").ifPresent(names::add));
    if (!names.isEmpty()) {
      names.addAll(tree.list("nodes"));
    }
    return new KnownNodes(names);
  }

  public ProbesFile probes() throws IOException {
    return tree.read(ProbesFile.PATH)
        .map(text -> probes.of(text, ProbesFile::parse))
        .orElseGet(ProbesFile::empty);
  }

  public LedgerFile ledger(NodeName node) throws IOException {
    return tree.read(LedgerFile.path(node))
        .filter(text -> !text.isBlank())
        .map(text -> LedgerFile.parse(node, text))
        .orElseGet(() -> LedgerFile.empty(node));
  }

  public void write(LedgerFile ledger) throws IOException {
    tree.apply(
        new Batch()
            .directories("ha/ledger")
            .replace(LedgerFile.path(ledger.node()), ledger.text()));
  }

  public boolean commandsPending() throws IOException {
    return tree.exists(COMMANDS) || !taken().isEmpty();
  }

  /** Whether a command for the service is queued, or taken by a round that has not completed. */
  public boolean isCommandQueued(ServiceId sid) throws IOException {
    // In this order, because the master renames the queue to a batch.
    List<String> waiting = new ArrayList<>(lines(COMMANDS));
    for (String batch : taken()) {
      waiting.addAll(lines("ha/" + batch));
    }
    return waiting.stream().anyMatch(line -> line.contains(" " + sid + " "));
  }

  /**
   * Takes all queued lines, or the batch that was taken earlier and not discarded. Call with the
   * lock "domain-ha" held, and call {@link #forgetCommands} when their round completes: until then
   * they are returned again.
   *
   * @param id a unique id, used if a new batch is started
   */
  public CommandBatch takeCommands(String id) throws IOException {
    List<String> left = taken();
    String batch = left.isEmpty() ? COMMANDS_TAKEN + "-" + id : left.getFirst();
    if (left.isEmpty()) {
      if (!tree.exists(COMMANDS)) {
        return CommandBatch.NONE;
      }
      tree.move(COMMANDS, "ha/" + batch);
    }
    return new CommandBatch(batch, lines("ha/" + batch));
  }

  public void forgetCommands(CommandBatch batch) throws IOException {
    if (!batch.id().isEmpty()) {
      tree.remove("ha/" + batch.id());
    }
  }

  private List<String> taken() throws IOException {
    return tree.list("ha").stream()
        .filter(name -> name.startsWith(COMMANDS_TAKEN))
        .sorted()
        .toList();
  }

  /** Whether this line waits for a master to take it. */
  public boolean isQueued(String line) throws IOException {
    return lines(COMMANDS).contains(line);
  }

  /** Appends a line for the master. Call with the lock "domain-ha" held. */
  public void queueCommand(String line) throws IOException {
    List<String> lines = new ArrayList<>(lines(COMMANDS));
    if (lines.size() >= COMMANDS_MAX || line.chars().anyMatch(Character::isISOControl)) {
      throw new InvalidInput(
          Message.of(
              "ha.queue-full",
              "the HA command queue is full: check with 'ha-manager status' that a master is active"));
    }
    lines.add(line);
    tree.directories("ha");
    tree.write(COMMANDS, String.join("\n", lines) + "\n");
  }

  private List<String> lines(String path) throws IOException {
    return tree.read(path).stream().flatMap(String::lines).filter(line -> !line.isBlank()).toList();
  }

  /** Transfers one guest to another node; see {@link RecoveryBatch#move}. */
  public void moveGuest(ServiceId sid, NodeName from, NodeName to) throws IOException {
    RecoveryBatch batch = new RecoveryBatch(this, Batch.Precondition.NONE);
    batch.move(sid, from, to);
    batch.apply();
  }

  public static String guestPath(ServiceId sid, NodeName node) {
    String directory = GUEST_DIRECTORIES.get(sid.type());
    if (directory == null) {
      throw new InvalidInput(
          Message.of("ha.not-a-guest", "'{sid}' is neither a VM nor a container", sid));
    }
    return "nodes/" + node + "/" + directory + "/" + sid.name() + ".conf";
  }

  /** {@code max_workers} of datacenter.cfg, or the limits of this host. */
  public Workers workers() throws IOException {
    return datacenter("max_workers")
        .filter(text -> text.matches("[1-9][0-9]?"))
        .map(text -> Workers.of(Integer.parseInt(text)))
        .orElseGet(() -> Workers.forCpus(Runtime.getRuntime().availableProcessors()));
  }

  /** {@code ha: shutdown_policy=} of datacenter.cfg; an unknown value counts as conditional. */
  public ShutdownRequest.Policy shutdownPolicy() throws IOException {
    String word =
        datacenter("ha")
            .map(text -> PropertyString.parse(text, "shutdown_policy"))
            .flatMap(property -> property.get("shutdown_policy"))
            .orElse("conditional");
    return switch (word) {
      case "freeze" -> ShutdownRequest.Policy.FREEZE;
      case "failover" -> ShutdownRequest.Policy.FAILOVER;
      case "migrate" -> ShutdownRequest.Policy.MIGRATE;
      default -> ShutdownRequest.Policy.CONDITIONAL;
    };
  }

  Optional<String> datacenter(String key) throws IOException {
    return line(DATACENTER, key);
  }

  /** The value of the file's line {@code key: value}. */
  Optional<String> line(String file, String key) throws IOException {
    return tree.read(file).flatMap(text -> GuestSummary.parse(text).get(key));
  }
}
