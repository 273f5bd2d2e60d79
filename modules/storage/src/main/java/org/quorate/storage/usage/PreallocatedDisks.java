package org.quorate.storage.usage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.tree.FileLock;
import org.quorate.tree.Mount;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.identity.VmidOwners;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records who allocated a disk directly on a storage, and for which guest. Packer does so before it
 * creates the guest. No recovery frees such a disk.
 */
public record PreallocatedDisks(Tree tree, FileLock lock) {
  private static final Logger LOG = LoggerFactory.getLogger(PreallocatedDisks.class);

  /** One {@link Entry} on each line, oldest first. */
  private static final String FILE = "priv/quorate-early-disks.cfg";

  /** A client attaches a disk right after its allocation, so older lines are of no use. */
  private static final int MAX_LINES = 1000;

  /**
   * {@code VMID VOLUME USER [NODE [GUEST]]}.
   *
   * @param node on which it was allocated; empty in a line of 0.4.0
   * @param guest empty while no guest has the VMID
   */
  public record Entry(
      String vmid, String volume, String user, Optional<String> node, Optional<GuestUid> guest) {
    private static Optional<Entry> parse(String line) {
      List<String> words = List.of(line.split(" ", -1));
      return words.size() < 3
          ? Optional.empty()
          : Optional.of(
              new Entry(
                  words.get(0),
                  words.get(1),
                  words.get(2),
                  words.stream().skip(3).findFirst(),
                  words.stream().skip(4).findFirst().flatMap(GuestUid::parse)));
    }

    private String line() {
      return String.join(" ", vmid, volume, user)
          + node.map(name -> " " + name + guest.map(uid -> " " + uid).orElse("")).orElse("");
    }

    /**
     * Whether the user, or one of the user's tokens, allocated it for a guest yet to be created.
     */
    public boolean awaitsGuestOf(UserId caller) {
      return guest.isEmpty() && user.equals(caller.owner().toString());
    }
  }

  /** Records a disk that the user has just allocated, for the guest that has the VMID now. */
  public void add(VmId vmid, VolumeId disk, UserId user, NodeName node) {
    lock.edit(
        FILE,
        () -> {
          GuestIdentities identities = new GuestIdentities(tree.root());
          Entry added =
              new Entry(
                  vmid.toString(),
                  disk.toString(),
                  user.owner().toString(),
                  Optional.of(node.value()),
                  identities.owners(vmid).present().isPresent()
                      ? Optional.of(identities.require(vmid))
                      : Optional.empty());
          List<Entry> all = new ArrayList<>(entries());
          all.removeIf(old -> old.volume.equals(added.volume) && old.node.equals(added.node));
          all.add(added);
          write(all.subList(Math.max(0, all.size() - MAX_LINES), all.size()));
        });
  }

  /** As {@link #add}, for an administrator, who can allocate without quorum. */
  public void tryAdd(VmId vmid, VolumeId disk, UserId user, NodeName node) {
    try {
      add(vmid, disk, user, node);
    } catch (Refused unrecorded) {
      LOG.warn("cannot record who allocated '{}': {}", disk, ErrorText.describe(unrecorded));
    }
  }

  /**
   * The last allocation of a disk.
   *
   * @param node empty for a shared storage; on a local one, each node has its own disk of a name
   */
  public static Optional<Entry> find(Path etcPve, VolumeId disk, Optional<NodeName> node)
      throws IOException {
    String text = Mount.file(etcPve.resolve(FILE)).map(FileText::text).orElse("");
    return parse(text).reversed().stream()
        .filter(entry -> entry.volume.equals(disk.toString()))
        .filter(entry -> node.isEmpty() || entry.node.map(node.get().value()::equals).orElse(true))
        .findFirst();
  }

  /**
   * Whether a user has allocated a disk of this name, in any format. The storage is ignored,
   * because it may have several IDs.
   */
  public static boolean includes(Tree tree, VolumeId disk) throws IOException {
    String name = disk.name().replaceFirst(".*/", "").replaceFirst("\\.(raw|qcow2)$", "");
    return Pattern.compile("[:/]" + Pattern.quote(name) + "[. ]")
        .matcher(tree.read(FILE).orElse(""))
        .find();
  }

  /** Gives a new guest the disks that its creator has allocated, and drops the other records. */
  public void adopt(VmId vmid, UserId creator) throws IOException {
    if (hasEntries(vmid)) {
      GuestIdentities identities = new GuestIdentities(tree.root());
      Optional<GuestUid> guest = Optional.of(identities.require(vmid));
      VmidOwners owners = identities.owners(vmid);
      replace(
          vmid,
          old ->
              old.awaitsGuestOf(creator)
                  ? Optional.of(new Entry(old.vmid, old.volume, old.user, old.node, guest))
                  : Optional.of(old).filter(_ -> old.guest.filter(owners::continues).isPresent()));
    }
  }

  /** Drops the records of a VMID. */
  public void forget(VmId vmid) throws IOException {
    if (hasEntries(vmid)) {
      replace(vmid, _ -> Optional.empty());
    }
  }

  private boolean hasEntries(VmId vmid) throws IOException {
    return entries().stream().anyMatch(entry -> entry.vmid.equals(vmid.toString()));
  }

  private void replace(VmId vmid, Function<Entry, Optional<Entry>> change) {
    lock.edit(
        FILE,
        () ->
            write(
                entries().stream()
                    .flatMap(old ->
                        old.vmid.equals(vmid.toString())
                            ? change.apply(old).stream()
                            : Stream.of(old))
                    .toList()));
  }

  private List<Entry> entries() throws IOException {
    return parse(tree.read(FILE).orElse(""));
  }

  private static List<Entry> parse(String text) {
    return text.lines().flatMap(line -> Entry.parse(line).stream()).toList();
  }

  private void write(List<Entry> entries) throws IOException {
    tree.directories("priv");
    tree.write(FILE, entries.stream().map(Entry::line).collect(Collectors.joining("\n")));
  }
}
