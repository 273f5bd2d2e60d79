package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.ReservationFiles.Entry;
import org.quorate.storage.node.ReservationFiles.Presence;
import org.quorate.storage.node.ReservationFiles.Use;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes that operations are writing or reading while no configuration names them. They are in
 * use, for every node.
 *
 * <p>A writer reserves a name before it creates the volume, and releases it after the configuration
 * names the volume. A remover announces itself, then reads the reservations, then the
 * configurations. Each side writes before it reads, so at least one sees the other. A reservation
 * has no time limit: it lasts as long as its operation's journal record, or until the operation has
 * given the volume up and tried to free it.
 */
public final class VolumeReservations {
  private static final Logger log = LoggerFactory.getLogger(VolumeReservations.class);

  /** The name that {@link #holdFiles} reserves; no volume has it. */
  private static final String FILES = "any-file";

  private final Storages storages;
  private final String node;
  private final ReservationFiles files;

  /** The open {@link Hold}s by their names, which no journal record has. */
  private final Map<String, Entry> holds = new ConcurrentHashMap<>();

  /** Filled while the daemon starts, by {@link #include}. */
  private final List<LocalWriter> localWriters = new CopyOnWriteArrayList<>();

  /** Keeps {@link #sweep} from removing a file that was written after its decision. */
  private final ReadWriteLock sweeping = new ReentrantReadWriteLock();

  /** A reservation without a journal record. It ends when it is closed, or with this daemon. */
  public interface Hold extends AutoCloseable {
    @Override
    void close();
  }

  /** Writes only to local storages, and has a record of its own that says what it writes. */
  public interface LocalWriter {
    Optional<Writing> writing(VolumeId volume) throws IOException;

    /** Ends the writing of a volume whose source is offline, so that it can never complete. */
    void abandon(VolumeId volume) throws IOException, InterruptedException;
  }

  /**
   * The work of a {@link LocalWriter}.
   *
   * @param operation as a noun phrase
   * @param source the node without which it cannot go on
   */
  public record Writing(Message operation, NodeName source) {}

  /**
   * The operation that uses a volume.
   *
   * @param online false if its node is offline, so that it cannot complete without checking its
   *     volumes again
   * @param certain whether it has this very volume, and not one of that name on its own node
   */
  public record User(Message operation, String node, boolean online, boolean certain) {
    /** Why nothing else may be done with the volume, and the remedy. */
    public Message explain(VolumeId volume) {
      return online
          ? Message.of(
              "volume.reserved",
              "'{volume}' is in use by {operation} on node '{node}': try again when that has finished, see 'quorate operations' there",
              volume,
              operation,
              node)
          : Message.of(
              "volume.reserved-offline",
              "'{volume}' is in use by {operation} on node '{node}', which is offline: start that node, or free the volume with 'pvesm free --force 1'",
              volume,
              operation,
              node);
    }

    /** Whether it is known to be at work on the volume, which no option overrides. */
    public boolean isActive() {
      return online && certain;
    }
  }

  VolumeReservations(Storages storages, Path etcPve, NodeName node) {
    this.storages = storages;
    this.node = node.value();
    this.files = new ReservationFiles(etcPve, node);
  }

  /**
   * Sets the volumes of an operation whose journal record is already written.
   *
   * @param operation the ID of that record
   * @throws IOException with an {@link AccessDeniedException} as its cause without quorum
   */
  public void reserve(String operation, Optional<Upid> task, Collection<VolumeId> volumes)
      throws IOException {
    publish(entry(operation, task, Use.WRITE, volumes));
  }

  /** Ends an operation's reservation. After a failure, {@link #sweep} repeats that. */
  public void release(String operation) {
    try {
      files.remove(operation);
    } catch (IOException later) {
      log.warn(
          "cannot release the volumes of operation {}, will retry: {}",
          operation,
          ErrorText.describe(later));
    }
  }

  /**
   * Reserves volumes for work that has no journal record. On local storages it needs no quorum.
   *
   * @throws Refused if one of them is being removed
   */
  public Hold hold(Optional<Upid> task, Collection<VolumeId> volumes) throws IOException {
    return hold(Use.WRITE, task, volumes);
  }

  /**
   * Keeps volumes or backups from being removed while they are read. Without quorum, only this node
   * knows of it.
   *
   * @throws Refused if one of them is being written or removed
   */
  public Hold holdToRead(Optional<Upid> task, Collection<VolumeId> volumes) throws IOException {
    return hold(Use.READ, task, volumes);
  }

  private Hold hold(Use use, Optional<Upid> task, Collection<VolumeId> volumes) throws IOException {
    if (volumes.isEmpty()) {
      return () -> {};
    }
    Hold hold = open(use, task, volumes);
    boolean free = false;
    try {
      for (VolumeId volume : volumes) {
        refuse(volume, user(volume, Use.REMOVAL).filter(User::isActive));
        if (use == Use.READ) {
          requireComplete(volume);
        }
      }
      free = true;
      return hold;
    } finally {
      if (!free) {
        hold.close();
      }
    }
  }

  /**
   * Keeps a storage from being removed while a backup or another file is written to it. This needs
   * no quorum: the nodes that have it count this one as offline.
   */
  public Hold holdFiles(Optional<Upid> task, StorageId storage) throws IOException {
    return open(Use.WRITE, task, List.of(new VolumeId(storage, FILES)));
  }

  /** Keeps writers away from a name until the result is closed. */
  Hold announceRemoval(VolumeId volume) throws IOException {
    return open(Use.REMOVAL, Optional.empty(), List.of(volume));
  }

  private Hold open(Use use, Optional<Upid> task, Collection<VolumeId> volumes) throws IOException {
    String name = use.name().toLowerCase(Locale.ROOT) + "/" + UUID.randomUUID();
    Entry entry = entry(name, task, use, volumes);
    holds.put(name, entry);
    try {
      publish(entry);
    } catch (IOException unpublished) {
      // Freeing a local volume may be what gives /etc/pve room again, and a node without quorum
      // must be able to rescue a disk.
      if (use != Use.READ
          && entry.ids().stream().anyMatch(id -> !id.name().equals(FILES) && mayBeShared(id))) {
        holds.remove(name);
        throw unpublished;
      }
    }
    return () -> {
      release(name);
      holds.remove(name);
    };
  }

  private Entry entry(
      String operation, Optional<Upid> task, Use use, Collection<VolumeId> volumes) {
    List<String> names = volumes.stream().map(VolumeId::toString).distinct().toList();
    return new Entry(node, operation, task.map(Upid::toString).orElse(""), use, names);
  }

  private void publish(Entry entry) throws IOException {
    sweeping.readLock().lock();
    try {
      files.write(entry);
    } catch (AccessDeniedException readOnly) {
      throw new ExplainedIOException(
          Message.of(
              "volume.reserve-without-quorum",
              "cannot reserve {volumes}: the cluster has no quorum (see 'pvecm status')",
              String.join(", ", entry.volumes())),
          readOnly);
    } finally {
      sweeping.readLock().unlock();
    }
  }

  /** Adds a writer that this node's removers ask. */
  public void include(LocalWriter writer) {
    localWriters.add(writer);
  }

  /**
   * Ends this node's reservations whose operations are over: their release has failed, or their
   * daemon has died.
   *
   * @param recorded whether the journal has a record with this ID
   */
  public void sweep(Predicate<String> recorded) throws IOException {
    sweeping.writeLock().lock();
    try {
      for (Entry entry : files.read()) {
        if (isLeftover(entry, recorded)) {
          files.remove(entry.operation());
        }
      }
    } finally {
      sweeping.writeLock().unlock();
    }
  }

  /** Whether {@link #sweep} has work; false while that cannot be determined. */
  public boolean hasLeftovers(Predicate<String> recorded) {
    try {
      return files.read().stream().anyMatch(entry -> isLeftover(entry, recorded));
    } catch (IOException unknown) {
      return false;
    }
  }

  private boolean isLeftover(Entry entry, Predicate<String> recorded) {
    return entry.node().equals(node)
        && !holds.containsKey(entry.operation())
        && !recorded.test(entry.operation());
  }

  /** The operation that writes the volume, under any of its names. */
  public Optional<User> writer(VolumeId volume) throws IOException {
    for (LocalWriter writer : localWriters) {
      Optional<User> user = user(writer, volume);
      if (user.isPresent()) {
        return user;
      }
    }
    return user(volume, Use.WRITE);
  }

  /** An operation of an online node that reads the volume or backup, under any of its names. */
  Optional<User> reader(VolumeId volume) throws IOException {
    return user(volume, Use.READ).filter(User::isActive);
  }

  /** Refuses to remove what a {@link #reader} needs. */
  public void requireUnread(VolumeId volume) throws IOException {
    refuse(volume, reader(volume));
  }

  private Optional<User> user(LocalWriter writer, VolumeId volume) throws IOException {
    Writing writing = writer.writing(volume).orElse(null);
    if (writing == null) {
      return Optional.empty();
    }
    String source = writing.source().value();
    boolean online = source.equals(node) || files.presence(source) == Presence.ONLINE;
    return Optional.of(new User(writing.operation(), source, online, true));
  }

  /** Before a removal: ends what this node writes to the volume for an offline node. */
  void abandon(VolumeId volume) throws IOException, InterruptedException {
    for (LocalWriter writer : localWriters) {
      if (user(writer, volume).filter(user -> !user.online()).isPresent()) {
        writer.abandon(volume);
      }
    }
  }

  /** Whether a new volume must not get this name, because its removal could hit the new one. */
  public boolean isBeingRemoved(VolumeId volume) throws IOException {
    return user(volume, Use.REMOVAL).filter(User::isActive).isPresent();
  }

  /**
   * Refuses a volume that is being written or removed.
   *
   * @throws Refused with the operation and its node
   */
  public void requireIdle(VolumeId volume) throws IOException {
    requireComplete(volume);
    refuse(volume, user(volume, Use.REMOVAL).filter(User::isActive));
  }

  /** Refuses to read a volume that is being written. */
  public void requireComplete(VolumeId volume) throws IOException {
    refuse(volume, writer(volume).filter(User::certain));
  }

  /** For a removal that an offline node must not block. */
  public void requireNoActiveWriter(VolumeId volume) throws IOException {
    refuse(volume, writer(volume).filter(User::isActive));
  }

  /** Whether a new volume may get this name without being mistaken for an operation's. */
  public boolean isFree(VolumeId volume) throws IOException {
    return writer(volume).filter(User::certain).isEmpty() && !isBeingRemoved(volume);
  }

  /** Refuses a storage to which an operation of an online node writes. */
  public void requireIdle(StorageId storage) throws IOException {
    for (Entry entry : entries()) {
      for (VolumeId volume : entry.ids()) {
        if (!volume.storage().equals(storage)) {
          continue;
        }
        Optional<User> user = user(entry, volume, volume).filter(User::online);
        if (user.isPresent() && volume.name().equals(FILES)) {
          throw new Refused(
              Message.of(
                  "storage.being-written",
                  "storage '{storage}' is in use by {operation} on node '{node}', which writes a backup or another file to it: try again when that has finished",
                  storage,
                  user.get().operation(),
                  user.get().node()));
        }
        refuse(volume, user);
      }
    }
  }

  private static void refuse(VolumeId volume, Optional<User> user) {
    if (user.isPresent()) {
      throw new Refused(user.get().explain(volume));
    }
  }

  private List<Entry> entries() throws IOException {
    List<Entry> entries = new ArrayList<>(holds.values());
    entries.addAll(files.read());
    return entries;
  }

  /** Prefers a user that is active. */
  private Optional<User> user(VolumeId volume, Use use) throws IOException {
    List<User> users = new ArrayList<>();
    for (Entry entry : entries().stream().filter(one -> one.use() == use).toList()) {
      for (VolumeId reserved : entry.ids()) {
        // Only names that are alike are compared on their storages, which may hang.
        if (fileName(reserved).equals(fileName(volume)) && storages.isSame(volume, reserved)) {
          user(entry, volume, reserved).ifPresent(users::add);
        }
      }
    }
    return users.stream().filter(User::isActive).findFirst().or(() -> users.stream().findFirst());
  }

  private Optional<User> user(Entry entry, VolumeId volume, VolumeId reserved) throws IOException {
    boolean own = entry.node().equals(node);
    Presence presence = own ? Presence.ONLINE : files.presence(entry.node());
    if (presence == Presence.GONE) {
      return Optional.empty();
    }
    boolean certain = own || mayBeShared(volume) || mayBeShared(reserved);
    return Optional.of(new User(phrase(entry), entry.node(), presence == Presence.ONLINE, certain));
  }

  private static Message phrase(Entry entry) {
    if (entry.use() == Use.REMOVAL) {
      return Message.of("volume.user.removal", "its removal");
    }
    return entry.task().isEmpty()
        ? Message.of("volume.user.operation", "the operation {id}", entry.operation())
        : Upid.parse(entry.task()).phrase();
  }

  private boolean mayBeShared(VolumeId volume) {
    try {
      return storages
          .config()
          .storage(volume.storage())
          .filter(StorageDefinition::shared)
          .isPresent();
    } catch (IOException unknown) {
      return true;
    }
  }

  private static String fileName(VolumeId volume) {
    return volume.name().substring(volume.name().lastIndexOf('/') + 1);
  }
}
