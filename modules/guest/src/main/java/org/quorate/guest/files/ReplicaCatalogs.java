package org.quorate.guest.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.tree.Mount;
import org.quorate.tree.batch.ReplicatedWrite;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.RecoveryPoint;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaCatalogText;
import org.quorate.tree.replication.ReplicaLookup;
import org.quorate.tree.replication.ReplicaTimes;
import org.quorate.tree.replication.ReplicationJob;

/**
 * The {@link ReplicaCatalog} files in /etc/pve. {@code ConfigStore} passes every change of a
 * configuration through here first, so no operation can give a name to another disk or guest
 * without changing its identity.
 */
public final class ReplicaCatalogs {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path etcPve;
  private final NodeName node;
  private final CleanupNotes notes;

  /** Keeps a change from overlapping another, or the handover of its guest. */
  private final ReentrantLock lock = new ReentrantLock();

  /** A change of a guest's configuration file. */
  public interface ConfigWrite {
    void run() throws IOException;
  }

  public ReplicaCatalogs(Path nodes, NodeName node) {
    this.etcPve = nodes.toAbsolutePath().resolveSibling("");
    this.node = node;
    this.notes = new CleanupNotes(nodes);
  }

  /** A new identity. */
  public static String random() {
    return HexFormat.of().toHexDigits(RANDOM.nextLong());
  }

  public CleanupNotes notes() {
    return notes;
  }

  public ReplicaLookup lookup() throws IOException {
    return new ReplicaLookup(this::text);
  }

  /** The guests of all nodes that have a catalog. */
  public List<VmId> all() throws IOException {
    return ids(etcPve.resolve("replicas"));
  }

  /** What this node has published about its disks. */
  public LocalData localData() throws IOException {
    return LocalData.read(this::text, node);
  }

  /** Replaces it, and returns true, unless it has changed since it was read. */
  public boolean publish(LocalData read, LocalData next) throws IOException {
    lock.lock();
    try {
      boolean unchanged = localData().equals(read);
      if (unchanged) {
        replace(etcPve.resolve(LocalData.path(node)), next.text());
      }
      return unchanged;
    } finally {
      lock.unlock();
    }
  }

  /** Empty for a guest that was never replicated, or only by 0.2.0. */
  public Optional<ReplicaCatalog> read(VmId vmid) throws IOException {
    return text(ReplicaCatalog.path(vmid)).map(ReplicaCatalogText::parse);
  }

  /** Whether {@link #read} may lack recovery points that the guest has. */
  public boolean isDamaged(VmId vmid) throws IOException {
    return text(ReplicaCatalog.path(vmid))
        .filter(text -> !ReplicaCatalogText.isIntact(text))
        .isPresent();
  }

  /**
   * Changes the catalog of one of this node's guests, creating it if needed.
   *
   * @return the catalog afterwards; empty, and nothing is changed, if the guest is not this node's
   */
  public Optional<ReplicaCatalog> change(VmId vmid, UnaryOperator<ReplicaCatalog> change)
      throws IOException {
    lock.lock();
    try {
      Optional<String> config = config(vmid);
      if (config.isEmpty()) {
        return Optional.empty();
      }
      ReplicaLookup lookup = lookup();
      LocalDisks disks = lookup.disks(config.get());
      Optional<ReplicaCatalog> stored = read(vmid);
      ReplicaCatalog before =
          stored.isPresent() && !lookup.isSuperseded(vmid, stored.get())
              ? stored.get()
              : first(vmid, lookup, disks);
      ReplicaCatalog after = change.apply(before.following(disks));
      if (!stored.equals(Optional.of(after))) {
        replace(etcPve.resolve(ReplicaCatalog.path(vmid)), ReplicaCatalogText.text(after));
      }
      return Optional.of(after);
    } finally {
      lock.unlock();
    }
  }

  /** Follows the new name of another node, for one of this node's guests. */
  public void renameNode(VmId vmid, NodeName from, NodeName to) throws IOException {
    if (read(vmid).isPresent()) {
      var unused =
          change(
              vmid,
              now ->
                  ReplicaCatalogText.parse(
                      ReplicaCatalogText.withNodeRenamed(ReplicaCatalogText.text(now), from, to)));
    }
  }

  /** Records that no replica of one of this node's guests is current any more. */
  public void markInUse(VmId vmid) throws IOException {
    if (Files.exists(etcPve.resolve(ReplicaCatalog.path(vmid)))
        && read(vmid).filter(catalog -> catalog.currentFrom() > 0).isPresent()) {
      var unused = change(vmid, ReplicaCatalog::inUse);
    }
  }

  /** A new catalog with the replicas that nodes of 0.2.0 published. */
  private ReplicaCatalog first(VmId vmid, ReplicaLookup lookup, LocalDisks disks)
      throws IOException {
    Map<String, Long> bytes = new TreeMap<>();
    disks.required().stream()
        .filter(disk -> disk.use() == LocalDisks.Use.DRIVE)
        .forEach(disk -> bytes.put(disk.volume(), disk.bytes()));
    ReplicaCatalog catalog = ReplicaCatalog.empty(random(), disks).ownedBy(node);
    for (ReplicationJob job : lookup.jobs(vmid)) {
      NodeName source = job.source().orElse(node);
      for (ReplicaTimes.Replica told : published(source)) {
        if (told.job().equals(job.id())
            && told.node().equals(job.target())
            && told.seconds() >= disks.createdSeconds()) {
          catalog =
              catalog
                  .ownedBy(source)
                  .identifying(bytes.keySet(), ReplicaCatalogs::random)
                  .adopting(job.target(), job.number(), told.seconds(), bytes);
        }
      }
    }
    return catalog;
  }

  private List<ReplicaTimes.Replica> published(NodeName source) throws IOException {
    return ReplicaTimes.parse(text(ReplicaTimes.path(source)).orElse(""));
  }

  private boolean isReplicated(VmId vmid) throws IOException {
    return Files.exists(etcPve.resolve(ReplicaCatalog.path(vmid)))
        || published(node).stream().anyMatch(told -> told.guest().equals(vmid));
  }

  /** Ends the identities that a new configuration ends, then writes it. */
  public void replacing(VmId vmid, String config, ConfigWrite write) throws IOException {
    if (!isReplicated(vmid)) {
      write.run();
      return;
    }
    LocalDisks next = lookup().disks(config);
    exclusively(() -> {
      var unused = change(vmid, catalog -> catalog.following(next));
      write.run();
    });
  }

  /** Runs a change of a configuration file that no change of its catalog may overlap. */
  public void exclusively(ConfigWrite write) throws IOException {
    lock.lock();
    try {
      write.run();
    } finally {
      lock.unlock();
    }
  }

  /** Ends a guest's identity: its replicas become obsolete, and their nodes get a note of that. */
  public void retire(VmId vmid) throws IOException {
    if (!isReplicated(vmid)) {
      return;
    }
    exclusively(() -> {
      Optional<ReplicaCatalog> last = change(vmid, UnaryOperator.identity());
      List<RecoveryPoint> points =
          (last.isPresent() ? last : read(vmid)).map(ReplicaCatalog::points).orElse(List.of());
      for (NodeName holder : points.stream().map(RecoveryPoint::node).distinct().toList()) {
        notes.markObsolete(holder, vmid);
      }
      unpublish(node, vmid);
      Files.deleteIfExists(etcPve.resolve(ReplicaCatalog.path(vmid)));
    });
  }

  /** Removes what a node published of a guest that it no longer has. */
  public void unpublish(NodeName source, VmId vmid) throws IOException {
    List<ReplicaTimes.Replica> told = published(source);
    var others = told.stream().filter(one -> !one.guest().equals(vmid)).toList();
    if (others.size() < told.size()) {
      replace(etcPve.resolve(ReplicaTimes.path(source)), ReplicaTimes.text(others));
    }
  }

  private Optional<String> config(VmId vmid) throws IOException {
    return ReplicaLookup.config(this::text, node, vmid);
  }

  private Optional<String> text(String path) throws IOException {
    return text(etcPve.resolve(path));
  }

  static Optional<String> text(Path file) throws IOException {
    return Mount.file(file).map(FileText::text);
  }

  /** Replaces a file in /etc/pve atomically. */
  static void replace(Path file, String text) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    ReplicatedWrite.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** The guest ids among the names in a directory that may be absent. */
  static List<VmId> ids(Path directory) throws IOException {
    return Mount.list(directory).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .filter(VmId::isValid)
        .map(VmId::parse)
        .toList();
  }

  /** The node that reads and writes them here. */
  public NodeName node() {
    return node;
  }
}
