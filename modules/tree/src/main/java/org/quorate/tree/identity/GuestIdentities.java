package org.quorate.tree.identity;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ObjectKind;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.Mount;
import org.quorate.tree.TextDigest;
import org.quorate.tree.batch.ReplicatedWrite;

/**
 * Which guest has a VMID, and which had it before. {@code ConfigStore} reports every creation,
 * change and removal of a configuration, so no option changes an identity or gets that of another
 * guest. A configuration that was replaced in any other way has other {@link GuestMarks}, and is a
 * new guest.
 *
 * <p>A guest without a record gets an identity that is derived from the cluster's random one, so
 * nodes that record it at once write the same.
 */
public final class GuestIdentities {
  public static final String DIRECTORY = "priv/guest-identities";

  private final Path etcPve;

  /** The guests whose configuration {@link #restore} is writing. */
  private final Set<VmId> restoring = ConcurrentHashMap.newKeySet();

  /** A write of a guest's configuration. */
  @FunctionalInterface
  public interface ConfigWrite {
    void run() throws IOException;
  }

  /**
   * What a backup tells about its guest.
   *
   * @param uid empty if it names no owner
   * @param sameVmid whether it is named after the VMID to which it is restored
   * @param seconds when it was made
   */
  public record Origin(Optional<GuestUid> uid, GuestMarks marks, boolean sameVmid, long seconds) {}

  /**
   * @param etcPve normally {@code /etc/pve}
   */
  public GuestIdentities(Path etcPve) {
    this.etcPve = etcPve;
  }

  public static String path(VmId vmid) {
    return DIRECTORY + "/" + vmid;
  }

  public ClusterIdentity cluster() {
    return new ClusterIdentity(etcPve);
  }

  /** Works on any node and without quorum, and writes nothing. */
  public VmidOwners owners(VmId vmid) throws IOException {
    // Read first: a change records the next marks before it writes them.
    Optional<String> config = config(etcPve, vmid);
    VmidHistory history =
        Mount.file(etcPve.resolve(path(vmid)))
            .map(file -> VmidHistory.parse(file.text()))
            .orElse(VmidHistory.NONE);
    FormerGuests former = FormerGuests.read(etcPve, vmid);
    if (config.isEmpty()) {
      return new VmidOwners(history, former, Optional.empty(), GuestMarks.NONE);
    }
    GuestMarks marks = GuestMarks.of(config.get());
    Optional<RecordedGuest> guest =
        history.find(one ->
            one.ends() >= former.count() && (marks.isEmpty() || one.marks().overlaps(marks)));
    if (guest.isEmpty()) {
      String seed =
          cluster().read().orElse("")
              + vmid
              + marks.values()
              + history.find(_ -> true).map(RecordedGuest::uid)
              + former.count();
      GuestUid uid = new GuestUid(TextDigest.of(seed).substring(0, 32));
      guest = Optional.of(RecordedGuest.born(uid, marks, former.lastEnd() + 1, former.count()));
    }
    return new VmidOwners(history, former, guest, marks);
  }

  /**
   * The identity of the guest that has the VMID, on any node. It is recorded when this returns.
   *
   * @throws org.quorate.model.Refused if there is no such guest
   */
  public GuestUid require(VmId vmid) throws IOException {
    return recorded(vmid).present().orElseThrow(() -> ObjectKind.VM.missing(vmid));
  }

  private VmidOwners recorded(VmId vmid) throws IOException {
    VmidOwners seen = owners(vmid);
    if (seen.guest.isEmpty() || seen.history.guests().contains(seen.guest.get())) {
      return seen;
    }
    var exists = cluster().require();
    VmidOwners now = owners(vmid);
    if (now.guest.isPresent() && !now.history.guests().contains(now.guest.get())) {
      write(vmid, now.history.with(now.guest.get()));
    }
    return owners(vmid);
  }

  /** Call when a configuration has taken a free VMID. */
  public void created(VmId vmid) throws IOException {
    VmidOwners now = owners(vmid);
    // Metrics and incidents are kept by VMID and time. No predecessor's must show, also if its end
    // was not recorded, or by a slow clock.
    long before = Instant.now().getEpochSecond() - 1;
    boolean unrecorded =
        now.history
                .find(one -> !one.isReservation() && one.ends() >= now.former.count())
                .isPresent()
            || (now.former.count() == 0 && new FreeVmids(etcPve).mayBeForgotten());
    FormerGuests former = unrecorded ? now.former.ended(0, before) : now.former.lasting(before);
    write(vmid, now.history.with(born(GuestUid.random(), now.marks, now).living(former.count())));
    if (!former.equals(now.former)) {
      replace(FormerGuests.path(vmid), former.text());
    }
  }

  /** Replaces a guest's configuration with this text; the guest stays the same. */
  public void change(VmId vmid, String config, ConfigWrite write) throws IOException {
    GuestMarks next = GuestMarks.of(config);
    if (next.isEmpty()
        || restoring.contains(vmid)
        || config(etcPve, vmid).map(GuestMarks::of).orElse(next).equals(next)) {
      write.run();
      return;
    }
    VmidOwners now = recorded(vmid);
    if (now.guest.isPresent()) {
      write(vmid, now.history.with(now.guest.get().marked(now.marks.and(next))));
    }
    write.run();
  }

  /** Removes a guest's configuration. Its record stays, because its backups do. */
  public void remove(VmId vmid, ConfigWrite removal) throws IOException {
    new FreeVmids(etcPve).trim();
    VmidOwners before = recorded(vmid);
    removal.run();
    if (owners(vmid).history.equals(before.history)) { // unless the VMID is taken again
      write(vmid, before.history.ended());
    }
  }

  /** Writes the configuration of a restore: the guest is that of the backup again. */
  public void restore(VmId vmid, Origin origin, String config, ConfigWrite write)
      throws IOException {
    VmidOwners now = recorded(vmid);
    GuestMarks marks = GuestMarks.of(config);
    Optional<RecordedGuest> known =
        origin.uid().isPresent()
            ? find(now, origin.uid().get())
            : now.recordedMaker(origin.marks(), origin.seconds());
    RecordedGuest guest;
    if (known.isPresent()) {
      guest = known.get();
    } else if (!origin.sameVmid()) {
      guest =
          now.guest
              .filter(_ -> now.marks.unique().overlaps(origin.marks()))
              .orElseGet(() -> born(GuestUid.random(), marks, now));
    } else if (origin.uid().isPresent()) {
      guest = born(origin.uid().get(), marks, now);
    } else {
      guest = RecordedGuest.born(GuestUid.random(), origin.marks(), 0, 0);
    }
    become(vmid, now, guest, marks, write);
  }

  /**
   * Writes a saved configuration that is not the present guest's, if there is one. A guest that had
   * the VMID is recognized, so only an administrator may choose the text.
   */
  public void revive(VmId vmid, String config, ConfigWrite write) throws IOException {
    VmidOwners now = recorded(vmid);
    GuestMarks marks = GuestMarks.of(config);
    Optional<RecordedGuest> known = now.history.find(one -> one.marks().overlaps(marks));
    if (known.isEmpty() && now.guest.isEmpty()) {
      write.run(); // its record may be restored next
    } else {
      become(
          vmid,
          now,
          known.orElseGet(() -> RecordedGuest.born(GuestUid.random(), marks, 0, 0)),
          marks,
          write);
    }
  }

  /**
   * Call when a guest has come from another cluster. One that never left a copy here is the guest
   * that the sender names.
   *
   * @param uid empty if the sender keeps no identities; a returning guest is known by its marks
   *     then
   */
  public void arrived(VmId vmid, Optional<GuestUid> uid) throws IOException {
    VmidOwners now = recorded(vmid);
    if (now.guest.isEmpty()) {
      return;
    }
    Optional<RecordedGuest> guest =
        uid.isPresent()
            ? find(now, uid.get()).or(() -> Optional.of(born(uid.get(), now.marks, now)))
            : now.history.find(one -> one.hasEnded() && one.marks().unique().overlaps(now.marks));
    if (guest.isPresent() && !now.present().equals(guest.map(RecordedGuest::uid))) {
      // The identity that it was created with is no guest of its own.
      VmidHistory others =
          new VmidHistory(
              now.history.guests().stream().filter(one -> !one.equals(now.guest.get())).toList());
      write(vmid, others.with(succeeding(now, guest.get(), now.marks)));
    }
  }

  private void become(
      VmId vmid, VmidOwners now, RecordedGuest guest, GuestMarks marks, ConfigWrite write)
      throws IOException {
    RecordedGuest next = succeeding(now, guest, marks);
    // Until the configuration is replaced, its marks select the guest that it belongs to.
    VmidHistory both = now.history.preceding(next);
    write(vmid, both);
    restoring.add(vmid);
    try {
      write.run();
    } catch (IOException | RuntimeException failed) {
      try {
        write(vmid, now.history);
      } catch (IOException also) {
        failed.addSuppressed(also);
      }
      throw failed;
    } finally {
      restoring.remove(vmid);
    }
  }

  private static RecordedGuest succeeding(VmidOwners now, RecordedGuest guest, GuestMarks marks) {
    boolean same = now.present().equals(Optional.of(guest.uid()));
    return guest
        .marked(same ? now.marks.and(marks) : marks)
        .living(Math.max(guest.ends(), now.former.count()))
        .replacing(
            now.guest.stream()
                .flatMap(old -> Stream.concat(Stream.of(old.uid()), old.replaced().stream()))
                .filter(old -> !old.equals(guest.uid()))
                .toList());
  }

  private static Optional<RecordedGuest> find(VmidOwners now, GuestUid uid) {
    return now.history.find(one -> one.uid().equals(uid));
  }

  private static RecordedGuest born(GuestUid uid, GuestMarks marks, VmidOwners now) {
    return RecordedGuest.born(uid, marks, Instant.now().getEpochSecond(), now.former.count());
  }

  /** Changes the periods of the former guests, without ending the identity of the present one. */
  public void changeFormer(VmId vmid, UnaryOperator<FormerGuests> change) throws IOException {
    FormerGuests before = FormerGuests.read(etcPve, vmid);
    FormerGuests after = change.apply(before);
    if (after.equals(before)) {
      return;
    }
    VmidOwners now = recorded(vmid);
    if (now.guest.isPresent() && after.count() > before.count()) {
      write(vmid, now.history.with(now.guest.get().living(after.count())));
    }
    replace(FormerGuests.path(vmid), after.text());
    if (now.guest.isPresent() && after.count() < before.count()) {
      write(vmid, now.history.with(now.guest.get().living(after.count())));
    }
  }

  private void write(VmId vmid, VmidHistory history) throws IOException {
    if (history.guests().isEmpty()) {
      Files.deleteIfExists(etcPve.resolve(path(vmid)));
    } else {
      replace(path(vmid), history.text());
    }
  }

  private void replace(String path, String text) throws IOException {
    Path file = etcPve.resolve(path);
    if (!Files.isDirectory(file.resolveSibling(""))) {
      Files.createDirectories(file.resolveSibling(""));
    }
    ReplicatedWrite.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** A guest that moves during the first search is found by the second. */
  static Optional<String> config(Path etcPve, VmId vmid) throws IOException {
    List<NodeName> nodes =
        Mount.listNames(etcPve.resolve("nodes")).stream()
            .flatMap(name -> NodeName.of(name).stream())
            .toList();
    for (NodeName node : Stream.concat(nodes.stream(), nodes.stream()).toList()) {
      for (GuestType type : GuestType.values()) {
        Path path = etcPve.resolve(type.configPath(node, vmid));
        try {
          Optional<FileText> file = Mount.file(path);
          if (file.isPresent()) {
            return file.map(FileText::text);
          }
        } catch (IOException failed) {
          // Only a listing tolerates a stray file in place of a node's directory.
          if (Mount.list(path.resolveSibling("")).contains(path)) {
            throw failed;
          }
        }
      }
    }
    return Optional.empty();
  }
}
