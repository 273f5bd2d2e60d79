package org.quorate.guest;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ReplicatedDisks.Disk;
import org.quorate.guest.blocks.Bitmaps;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.blocks.SentDisk;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.files.GuestLocks;
import org.quorate.guest.process.Polling;
import org.quorate.guest.replication.Basis;
import org.quorate.guest.replication.Point;
import org.quorate.guest.replication.Replica;
import org.quorate.guest.replication.Round;
import org.quorate.guest.replication.Round.Answer;
import org.quorate.guest.replication.files.StillDisks;
import org.quorate.guest.replication.nodes.Arrival;
import org.quorate.guest.replication.nodes.CopiedDisk;
import org.quorate.guest.replication.nodes.Holding;
import org.quorate.guest.replication.nodes.ReplicaHost;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.process.Whole;

/**
 * One round of a guest's replication, its source: carries out what {@link Round} decides. The
 * guest's lock is held while its disks are open here; whoever waits for it gets it soon.
 */
final class ReplicaSource {
  private static final Duration PAUSE = Duration.ofMillis(300);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Workplace at;
  private final Optional<Backups> freezing;
  private final Replication.Wish wish;
  private final VmId vmid;
  private final ReplicaHost host;
  private final Progress progress;

  /** Given back when the disks are not needed any more. */
  private GuestLocks.@Nullable Held lock;

  private @Nullable DisksAtOnce open;
  private List<Disk> disks = List.of();
  private List<SentDisk> sent = List.of();

  /** What marks the changes of each disk; empty for one that is sent whole. */
  private List<Optional<String>> bitmaps = List.of();

  /** Of a stopped guest, those that are as the replica shows them. */
  private final Set<Disk> unchanged = new HashSet<>();

  private Holding there = Holding.NONE;
  private Point point = new Point("0000000000000000", 0);
  private Mirrors.@Nullable Peer peer;

  /** The wait for the other node; each stage has a new one. */
  private Polling polling = new Polling(PAUSE);

  /**
   * @param freezing has the guest write down what it has in memory; empty to leave that out
   * @param lock of the guest
   */
  ReplicaSource(
      Workplace at,
      Optional<Backups> freezing,
      Replication.Wish wish,
      ReplicaHost host,
      GuestLocks.Held lock,
      Progress progress) {
    this.at = at;
    this.freezing = freezing;
    this.wish = wish;
    this.vmid = wish.guest();
    this.host = host;
    this.lock = lock;
    this.progress = progress;
  }

  /** The moment that the replica shows now. */
  Point point() {
    return point;
  }

  /** The disks that it has. */
  List<CopiedDisk> copied() {
    return disks.stream().map(disk -> copy(disk, Basis.NOTHING)).toList();
  }

  /**
   * Does what needs not wait for the moment that is to be sent, so that a guest stands still for
   * less. Close this if it is not run then.
   */
  void prepare() throws IOException, InterruptedException {
    while (ask() != Answer.DONE) {
      continue; // it waited
    }
    open();
  }

  /** Goes on until it is over. */
  Round run() throws IOException, InterruptedException {
    Round round = Round.begin(now());
    try {
      while (!round.over()) {
        Answer answer;
        String why = "";
        try {
          answer = carryOut(round.stage());
        } catch (IOException | Refused | InvalidInput failed) {
          boolean unknown = round.stage() == Round.Stage.COMMIT && failed instanceof IOException;
          answer = unknown ? Answer.UNKNOWN : Answer.NOT_DONE;
          why = String.valueOf(failed.getMessage());
          if (unknown) {
            Thread.sleep(PAUSE);
          }
        }
        if (answer == Answer.DONE) {
          polling = new Polling(PAUSE);
        }
        round = round.answered(answer, why, now());
      }
    } finally {
      close();
    }
    return round;
  }

  private static long now() {
    return System.nanoTime() / 1_000_000;
  }

  void close() throws IOException {
    try {
      if (open != null) {
        open.close();
      }
    } finally {
      open = null;
      if (lock != null) {
        lock.close();
        lock = null;
      }
    }
  }

  private Answer carryOut(Round.Stage stage) throws IOException, InterruptedException {
    return switch (stage) {
      case ASK -> ask();
      case TAKE -> take();
      case SEND -> send();
      case COMMIT -> commit();
      case KEEP -> keep();
      case WHOLE, FAILED -> throw new IllegalStateException("it is over");
    };
  }

  private Answer ask() throws IOException, InterruptedException {
    if (peer != null) {
      return Answer.DONE; // the other node waits for this round
    }
    there = host.holding(vmid);
    if (there.replica().phase() != Replica.Phase.COMPLETE) {
      return Answer.DONE;
    }
    if (isWanted()) {
      throw new Refused(Replication.PASSED);
    }
    polling.pause();
    return Answer.GOING_ON;
  }

  private boolean isWanted() {
    return wish.yields() && at.courtesy().isWanted(vmid);
  }

  private DisksAtOnce disksAtOnce() {
    DisksAtOnce now = open;
    if (now == null) {
      throw new IllegalStateException("the disks are closed");
    }
    return now;
  }

  /** Has the other node make room and listen. */
  private void open() throws IOException, InterruptedException {
    VmConfig config = at.config(vmid);
    disks = ReplicatedDisks.of(at, config).disks();
    if (disks.isEmpty()) {
      throw new Refused("VM " + vmid + " has no disks that only this node has");
    }
    DisksAtOnce now = new DisksAtOnce(at, vmid, disks, wish.still());
    open = now;
    List<Optional<String>> marks = new ArrayList<>();
    List<CopiedDisk> copies = new ArrayList<>();
    for (Disk disk : disks) {
      Basis basis = disk.seen() ? basis(disk) : isThere(disk) ? Basis.REPLICA : Basis.NOTHING;
      if (wish.inPlace() && basis != Basis.REPLICA) {
        throw new Refused(disk.key() + " is not on the other node yet");
      }
      copies.add(copy(disk, basis));
      marks.add(basis.bitmap(wish.job(), there.replica()));
    }
    bitmaps = marks;
    point = Point.of(RANDOM.nextLong(), System.currentTimeMillis() / 1000);
    for (Disk disk : disks) {
      if (disk.seen()) {
        stored(disk).mark(point);
      }
    }
    Arrival arrival = new Arrival(vmid, at.settings().node(), wish.job(), point, copies);
    FutureTask<Mirrors.Peer> listening = new FutureTask<>(() -> host.open(arrival, wish.network()));
    Thread.ofVirtual().name("replica-open-" + vmid).start(listening);
    try {
      now.prepare();
    } finally { // what the other node is told next must not overtake this
      peer = Whole.resultOf(listening);
    }
  }

  private StoredChanges stored(Disk disk) {
    return new StoredChanges(at, vmid, disk.volume(), wish.job(), progress);
  }

  private Answer take() throws IOException, InterruptedException {
    if (peer == null) {
      open();
    }
    DisksAtOnce now = disksAtOnce();
    Optional<Backups> agent = freezing.filter(one -> now.isRunning());
    boolean frozen = agent.isPresent() && agent.get().freeze(vmid, at.config(vmid), progress);
    try {
      now.take(this::mark);
    } finally {
      if (frozen) {
        agent.get().thaw(vmid, progress);
      }
    }
    if (disks.stream().anyMatch(disk -> !disk.seen())) {
      now.identify(); // the program that has only just opened them
    }
    List<SentDisk> ready = new ArrayList<>();
    for (int i = 0; i < disks.size(); i++) {
      SentDisk disk = new SentDisk(now.blocks(disks.get(i)), now.shown(disks.get(i)));
      if (unchanged.contains(disks.get(i))) {
        disk.prepareNothing();
      } else if (disks.get(i).seen()) {
        disk.prepare(now.own(disks.get(i)), bitmaps.get(i));
      }
      ready.add(disk);
    }
    sent = ready;
    return Answer.DONE;
  }

  /** From this moment on the changes of all disks are marked. */
  private void mark() throws IOException, InterruptedException {
    for (Disk disk : disks) {
      if (isStill(disk)) {
        VolumeId volume = disk.volume().id();
        at.replicas().still().note(vmid, point, volume.own(), at.storages().path(volume));
      }
      if (disk.seen()) {
        new Bitmaps(disksAtOnce().blocks(disk))
            .add(disksAtOnce().own(disk), Basis.since(wish.job(), point), isKept(disk));
      }
    }
  }

  /** Whether its bitmaps outlive the program that has it open. */
  private static boolean isKept(Disk disk) {
    return disk.volume().format() == org.quorate.storage.DiskFormat.QCOW2;
  }

  private static CopiedDisk copy(Disk disk, Basis basis) {
    return new CopiedDisk(
        disk.volume().id().own(), disk.volume().format(), disk.volume().size().bytes(), basis);
  }

  /** What a disk's copy begins with; marks that are of no use are removed. */
  private Basis basis(Disk disk) throws IOException, InterruptedException {
    Bitmaps bitmaps = new Bitmaps(disksAtOnce().blocks(disk));
    String own = disksAtOnce().own(disk);
    stored(disk).recall(there.replica(), disksAtOnce().blocks(disk), own);
    Set<String> reliable = new HashSet<>(bitmaps.of(own, true));
    Set<String> useless = Basis.useless(wish.job(), there.replica(), reliable);
    Set<String> broken = bitmaps.of(own, false);
    useless.addAll(broken.stream().filter(Basis::isOurs).toList());
    for (String name : useless) {
      bitmaps.remove(own, name);
    }
    reliable.removeAll(useless);
    CopiedDisk now = copy(disk, Basis.NOTHING);
    if (!isThere(disk)) {
      reliable.removeIf(name -> !name.startsWith(Basis.LACKING));
    }
    if (there.arriving().stream().noneMatch(o -> isSame(o, now) && o.bytes() == now.bytes())) {
      reliable.removeIf(name -> name.startsWith(Basis.LACKING));
    }
    Basis basis = Basis.of(wish.job(), there.replica(), reliable);
    if (basis == Basis.NOTHING && isThere(disk) && isUnchanged(disk)) {
      unchanged.add(disk);
      return Basis.REPLICA;
    }
    return basis;
  }

  /** Whether nobody can write to a disk whose file does not mark changes. */
  private boolean isStill(Disk disk) throws IOException {
    return disk.seen()
        && !isKept(disk)
        && at.process(vmid).isEmpty()
        && StillDisks.isAble(at.storages().path(disk.volume().id()));
  }

  private boolean isUnchanged(Disk disk) throws IOException {
    Optional<Point> whole = there.replica().whole();
    VolumeId volume = disk.volume().id();
    return isStill(disk)
        && whole.isPresent()
        && at.replicas()
            .still()
            .isSame(vmid, whole.get(), volume.own(), at.storages().path(volume));
  }

  /** Whether the replica has the disk, which may have grown since. */
  private boolean isThere(Disk disk) {
    CopiedDisk now = copy(disk, Basis.NOTHING);
    return there.disks().stream().anyMatch(old -> isSame(old, now) && old.bytes() <= now.bytes());
  }

  private static boolean isSame(CopiedDisk old, CopiedDisk now) {
    return old.volume().equals(now.volume()) && old.format() == now.format();
  }

  private Answer send() throws IOException, InterruptedException {
    Mirrors.Peer to = peer;
    if (to == null) {
      throw new IllegalStateException("nobody listens");
    }
    for (int i = 0; i < disks.size(); i++) {
      String key = disks.get(i).key();
      try {
        sent.get(i)
            .send(
                to,
                KeptReplicas.name(i),
                wish.bytesPerSecond(),
                () -> !isWanted() && wish.there().getAsBoolean(),
                DiskCopy.percent(key, progress));
      } catch (IOException failed) {
        if (isWanted()) {
          throw new Refused(Replication.PASSED);
        }
        throw new IOException(key + " could not be copied: " + failed.getMessage(), failed);
      }
    }
    return Answer.DONE;
  }

  private Answer commit() throws IOException, InterruptedException {
    if (wish.yields()) {
      close();
    }
    if (host.complete(vmid, point).replica().has(point)) {
      return Answer.DONE;
    }
    polling.pause();
    return Answer.GOING_ON;
  }

  private Answer keep() throws IOException, InterruptedException {
    String since = Basis.since(wish.job(), point);
    try {
      for (int i = 0; i < sent.size(); i++) {
        Disk disk = disks.get(i);
        if (disk.seen()) {
          String own = disksAtOnce().own(disk);
          String lacking = Basis.lacking(wish.job(), point);
          var known = sent.get(i).keep(own, lacking, since, isKept(disk));
        }
      }
    } finally {
      close(); // whoever waits for the guest need not wait for the other node
    }
    host.keep(vmid, point);
    return Answer.DONE;
  }
}
