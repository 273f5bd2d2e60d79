package org.quorate.guest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.files.GuestRulesFile;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.storage.tracking.ChangeTracking;
import org.quorate.storage.usage.DiskSharing;
import org.quorate.storage.usage.Reference;
import org.quorate.tree.Batch;
import org.quorate.tree.Mount;
import org.quorate.tree.ReplicatedFiles;
import org.quorate.tree.batch.ReplicatedWrite;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.RulesOwner;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * The configuration files of one type of guest, {@code nodes/NODE/TYPE/ID.conf}. The directory a
 * file is in decides which node may run the guest. Under /etc/pve the file system itself refuses a
 * second file for the same id on any node.
 *
 * @param <C> the parsed configuration
 */
public class ConfigStore<C extends GuestConfig> {
  /** Larger files are refused: /etc/pve holds none above 1 MiB. */
  private static final int BYTES_MAX = 1 << 20;

  /** Corosync needs a few seconds to form a new membership. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private static final String SUFFIX = ".conf";

  private final Path nodes;
  private final NodeName node;
  private final GuestType type;
  private final Function<byte[], C> parser;
  private final ReplicaCatalogs catalogs;
  private final GuestIdentities identities;

  /** Set once, by {@link #deferWritesOf}. */
  private volatile Optional<HeldGuests> holds = Optional.empty();

  /** Set once, by {@link #beforeCreation}. */
  private volatile Vacating vacating = _ -> {};

  /** Removes what a former guest has left under a free ID. */
  @FunctionalInterface
  public interface Vacating {
    void vacate(VmId vmid) throws IOException;
  }

  /**
   * @param nodes normally {@code /etc/pve/nodes}
   * @param node this node
   */
  protected ConfigStore(Path nodes, NodeName node, GuestType type, Function<byte[], C> parser) {
    this(nodes, node, type, parser, new ReplicaCatalogs(nodes, node));
  }

  /** For another type of guest on the same node. The two share the lock of the catalogs. */
  protected ConfigStore(ConfigStore<?> other, GuestType type, Function<byte[], C> parser) {
    this(other.nodes, other.node, type, parser, other.catalogs);
  }

  private ConfigStore(
      Path nodes,
      NodeName node,
      GuestType type,
      Function<byte[], C> parser,
      ReplicaCatalogs catalogs) {
    this.nodes = nodes;
    this.node = node;
    this.type = type;
    this.parser = parser;
    this.catalogs = catalogs;
    this.identities = new GuestIdentities(nodes.resolveSibling(""));
  }

  /** Parses the text of a configuration of this type. */
  public C parse(String text) {
    return parser.apply(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The type of the guests in this store. */
  public GuestType type() {
    return type;
  }

  /** The directory of the cluster's files, normally {@code /etc/pve}. */
  public Path root() {
    return nodes.resolveSibling("");
  }

  /** The firewall rules of a guest. They may be written before the guest is created. */
  public GuestRulesFile rules(VmId vmid) {
    return new GuestRulesFile(root(), vmid);
  }

  /** The identities of replicated guests, which follow every change made here. */
  public ReplicaCatalogs catalogs() {
    return catalogs;
  }

  /** The identities of all guests, which follow every change made here. */
  public GuestIdentities identities() {
    return identities;
  }

  /** The guest's configuration when it is this node's, else empty. */
  public Optional<C> read(VmId vmid) throws IOException {
    return read(node, vmid);
  }

  /** The guest's configuration when it is that node's, else empty. */
  public Optional<C> read(NodeName owner, VmId vmid) throws IOException {
    Optional<byte[]> content = Mount.file(file(owner, vmid)).map(FileText::bytes);
    if (content.isPresent() && content.get().length > BYTES_MAX) {
      throw new IOException(
          "configuration of " + type.label(vmid) + " is larger than the limit of 1 MiB");
    }
    return content.map(parser);
  }

  /** Whether the guest's file is seen on this node; false proves nothing. Cheaper than a read. */
  public boolean isSeenHere(VmId vmid) {
    return Files.exists(file(node, vmid));
  }

  /**
   * As {@link #read(VmId)}, but also empty while /etc/pve is not mounted. Only for stopping a
   * guest, which must work then too.
   */
  public Optional<C> readToStop(VmId vmid) throws IOException {
    try {
      return read(vmid);
    } catch (Mount.Missing unknown) {
      return Optional.empty();
    }
  }

  /** As {@link #local}, for the same purpose as {@link #readToStop}. */
  public SortedSet<VmId> localToStop() throws IOException {
    try {
      return local();
    } catch (Mount.Missing unknown) {
      return new TreeSet<>();
    }
  }

  /** Creates this node's directories, including the one for containers, unless they exist. */
  public void makeDirectory() throws IOException {
    for (String directory : GuestType.directories()) {
      Files.createDirectories(nodes.resolve(node.value()).resolve(directory));
    }
  }

  /** The guests whose configuration is this node's. */
  public SortedSet<VmId> local() throws IOException {
    return ids(nodes.resolve(node.value()).resolve(type.directory()));
  }

  /**
   * The node of every guest in the cluster, containers included. Directories that belong to no
   * node, such as a renamed copy, are skipped.
   */
  public SortedMap<VmId, NodeName> everywhere() throws IOException {
    SortedMap<VmId, NodeName> guests = new TreeMap<>();
    for (Path directory : Mount.list(nodes)) {
      NodeName owner = NodeName.of(String.valueOf(directory.getFileName())).orElse(null);
      if (owner != null) {
        for (String ofType : GuestType.directories()) {
          ids(directory.resolve(ofType)).forEach(vmid -> guests.put(vmid, owner));
        }
      }
    }
    return guests;
  }

  /**
   * Reserves the ID by creating its file.
   *
   * @throws FileAlreadyExistsException if a guest on any node has that ID
   */
  public void create(VmId vmid, C config) throws IOException {
    if (Mount.file(root().resolve(ReplicaIndex.path(vmid))).isPresent()
        && !everywhere().containsKey(vmid)) {
      throw new Refused(ReplicaIndex.reserved(vmid));
    }
    createReserved(vmid, config);
  }

  /** As {@link #create}, for the guest whose replica reserves the ID. */
  public void createReserved(VmId vmid, C config) throws IOException {
    if (everywhere().containsKey(vmid)) {
      throw new FileAlreadyExistsException(vmid.toString());
    }
    vacating.vacate(vmid);
    Path file = file(node, vmid);
    try {
      Path directory = file.getParent();
      if (directory != null) {
        Files.createDirectories(directory);
      }
      noteSharing(vmid, config.text());
      if (!RulesOwner.isReservation(config.text())) {
        rules(vmid).vacate();
      }
      Files.write(file, config.bytes(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      LockOwners.clear(vmid);
      config.get("lock").ifPresent(lock -> LockOwners.set(vmid, lock));
      identities.created(vmid);
      catalogs.retire(vmid); // of a guest whose file was removed by hand
      rules(vmid).removeLastValid();
      rules(vmid).owner().record();
    } catch (FileSystemException refused) {
      throw explained(vmid, refused);
    }
  }

  /** Sets the first step of every creation, whatever its route. */
  public void beforeCreation(Vacating step) {
    vacating = step;
  }

  /** Makes {@link #write} wait for a held guest: HA resumes it only with an unchanged file. */
  public void deferWritesOf(HeldGuests held) {
    holds = Optional.of(held);
  }

  private void awaitHoldEnd(VmId vmid) throws IOException {
    Optional<HeldGuests> held = holds; // for a writer that has no guard of its own
    try (OperationGuard guard = held.isPresent() ? held.get().guard(vmid) : null) {
      OperationGuard.await();
    }
  }

  /** Replaces the file atomically; readers see either the old or the new text. */
  public void write(VmId vmid, C config) throws IOException {
    awaitHoldEnd(vmid);
    Path file = file(node, vmid);
    try {
      config.get("lock").ifPresent(lock -> LockOwners.set(vmid, lock));
      String text = config.text();
      String before = text(vmid);
      distrustCopies(new DiskSharing(nodes, vmid).atChange(before, text));
      // Only now is it known whether a restore brings the guest back whose rules are left.
      boolean born = RulesOwner.isReservation(before) && !RulesOwner.isReservation(text);
      if (born) {
        rules(vmid).vacate();
      }
      identities.change(
          vmid,
          text,
          () ->
              catalogs.replacing(vmid, text, () -> ReplicatedWrite.replace(file, config.bytes())));
      if (config.get("lock").isEmpty()) {
        LockOwners.clear(vmid);
      }
      if (born) {
        rules(vmid).owner().record();
      }
    } catch (FileSystemException refused) {
      throw explained(vmid, refused);
    }
  }

  /**
   * As {@link #write}, for the final write of an operation, without which the guest would stay
   * locked. If the cluster rejects writes, it retries for a while, even in a cancelled task.
   */
  public void writeWithRetry(VmId vmid, C config) throws IOException {
    Deadline deadline = Deadline.after(PATIENCE);
    Uninterruptible.run(() -> {
      while (true) {
        try {
          write(vmid, config);
          return;
        } catch (IOException refused) {
          if (refused instanceof OperationGuard.Revoked || deadline.hasPassed()) {
            throw refused;
          }
        }
        Thread.sleep(PAUSE);
      }
    });
  }

  /** Moves the configuration to another node atomically: the guest always has exactly one owner. */
  public void handOver(VmId vmid, NodeName target) throws IOException {
    handOver(vmid, node, target);
  }

  /** As {@link #handOver(VmId, NodeName)}, also for the guest of a node that is powered off. */
  public void handOver(VmId vmid, NodeName owner, NodeName target) throws IOException {
    if (OperationGuard.mustWait()) { // the resume would outdate the target's copy
      throw new IOException(type.label(vmid) + " is held");
    }
    Path there = root().relativize(file(target, vmid));
    Batch move =
        new Batch()
            .directories(there.resolveSibling("").toString()) // for the first guest of a new node
            .move(root().relativize(file(owner, vmid)).toString(), there.toString());
    try {
      catalogs.exclusively(() -> ReplicatedFiles.at(root()).apply(move));
      LockOwners.clear(vmid);
    } catch (FileSystemException refused) {
      throw explained(vmid, refused);
    }
  }

  public void delete(VmId vmid) throws IOException {
    OperationGuard.await();
    try {
      noteSharing(vmid, "");
      catalogs.exclusively(() -> {
        if (Files.exists(file(node, vmid))) {
          catalogs.retire(vmid);
          identities.remove(vmid, () -> Files.deleteIfExists(file(node, vmid)));
          new ChangeTracking(root()).retire(vmid);
        }
        LockOwners.clear(vmid);
      });
    } catch (FileSystemException refused) {
      throw explained(vmid, refused);
    }
  }

  /** Call before the guest's file gets this text. */
  private void noteSharing(VmId vmid, String next) throws IOException {
    distrustCopies(new DiskSharing(nodes, vmid).atChange(text(vmid), next));
  }

  private String text(VmId vmid) throws IOException {
    return Mount.file(file(node, vmid)).map(FileText::text).orElse("");
  }

  /** Call before the guest starts: its disks may have been added by editing its file. */
  void noteStart(VmId vmid, GuestConfig config) throws IOException {
    distrustCopies(new DiskSharing(nodes, vmid).atStart(config.text()));
  }

  /** The copies of other guests' disks are trusted only while no second guest can have written. */
  private void distrustCopies(List<Reference> disks) throws IOException {
    new ChangeTracking(root()).noteSecondGuest(disks);
    for (Reference disk : disks) {
      catalogs.markInUse(disk.guest());
    }
  }

  private IOException explained(VmId vmid, FileSystemException refused) {
    if (refused instanceof FileAlreadyExistsException) {
      return refused;
    }
    if (String.valueOf(refused.getReason()).contains("Input/output error")) {
      return new IOException(
          "the cluster did not acknowledge the change of "
              + type.label(vmid)
              + ": it is unknown whether the change was saved (see 'pvecm status')",
          refused);
    }
    boolean readOnly =
        refused instanceof AccessDeniedException
            || String.valueOf(refused.getReason()).contains("Read-only");
    return readOnly ? new NoQuorumException(type, vmid, refused) : refused;
  }

  private Path file(NodeName owner, VmId vmid) {
    return nodes.resolve(owner.value()).resolve(type.directory()).resolve(vmid + ".conf");
  }

  private static SortedSet<VmId> ids(Path directory) throws IOException {
    SortedSet<VmId> ids = new TreeSet<>();
    for (String name : Mount.listNames(directory)) {
      String id = name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : "";
      if (VmId.isValid(id)) {
        ids.add(VmId.parse(id));
      }
    }
    return ids;
  }

  /** The guest's configuration; refused when the guest is unknown or another node's. */
  public C require(VmId vmid) throws IOException {
    Optional<C> config = read(vmid);
    if (config.isPresent()) {
      return config.get();
    }
    NodeName owner = everywhere().get(vmid);
    if (owner != null) {
      refuseOtherType(owner, vmid);
    }
    throw owner == null
        ? missing(vmid)
        : new Refused(
            Message.of(
                "guest.on-other-node",
                "{guest} is on node '{owner}', not on '{node}'",
                type.label(vmid),
                owner,
                node));
  }

  private Refused missing(VmId vmid) {
    return (type == GuestType.CONTAINER ? ObjectKind.CONTAINER : ObjectKind.VM).missing(vmid);
  }

  private void refuseOtherType(NodeName owner, VmId vmid) {
    for (GuestType other : GuestType.values()) {
      Path file = nodes.resolve(owner.value()).resolve(other.directory()).resolve(vmid + ".conf");
      if (other != type && Files.exists(file)) {
        throw Refused.missing(
            Message.of(
                "guest.other-type",
                "{guest} does not exist: the ID belongs to {other} on node '{owner}'. See '{command}'",
                type.label(vmid),
                other.label(vmid),
                owner,
                other.command("config", vmid)));
      }
    }
  }

  /** The configuration of a guest of this or another node; empty when none has it. */
  public Optional<C> readOnAnyNode(VmId vmid) throws IOException {
    Optional<C> here = read(vmid);
    NodeName owner = here.isPresent() ? null : everywhere().get(vmid);
    return owner == null ? here : read(owner, vmid);
  }

  /** The configuration of a guest of this or another node; refused when none has it. */
  public C requireOnAnyNode(VmId vmid) throws IOException {
    return readOnAnyNode(vmid).orElseThrow(() -> missing(vmid));
  }

  /** The configurations of this type on all nodes. */
  public Map<VmId, C> readAll() throws IOException {
    Map<VmId, C> all = new TreeMap<>();
    for (Map.Entry<VmId, NodeName> guest : everywhere().entrySet()) {
      read(guest.getValue(), guest.getKey()).ifPresent(one -> all.put(guest.getKey(), one));
    }
    return all;
  }

  /** The refusal to create a guest whose ID is taken; its node may be unknown. */
  public static Refused exists(GuestType type, VmId vmid, @Nullable NodeName owner) {
    return new Refused(
        owner == null
            ? Message.of("guest.id-taken", "{guest} already exists", type.label(vmid))
            : Message.of(
                "guest.id-taken-on",
                "{guest} already exists on node '{node}'",
                type.label(vmid),
                owner));
  }
}
