package org.quorate.access.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.VmId;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.identity.VmidOwners;

/**
 * Records which entries of user.cfg were given for a guest. That file names only VMIDs, and cannot
 * tell the leftovers of a former guest from what was granted for a guest that does not exist yet. A
 * record outlives its guest, because an older user.cfg may be restored.
 */
public record GuestGrants(Tree tree) {
  private static final String DIRECTORY = "priv/guest-grants";

  /** The locks of a configuration that only reserves its VMID; the creation may be undone. */
  private static final Set<String> RESERVING = Set.of("create", "clone");

  /** Twice what a tenant may grant on one guest; the oldest that have ended are dropped. */
  private static final int GRANTS_MAX = 2000;

  private enum State {
    GIVEN,
    /** Taken out of user.cfg for the next guest, which may turn out to be the same one. */
    WITHDRAWN,
    /** Known to have left user.cfg. */
    ENDED;

    static State parse(String word) {
      return Stream.of(values()).filter(one -> one.word().equals(word)).findFirst().orElse(ENDED);
    }

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A line of a record.
   *
   * @param entry {@code acl HOLDER ROLE} or {@code pool NAME}
   */
  private record Grant(State state, GuestUid guest, String entry) {
    static Optional<Grant> parse(String line) {
      String[] words = line.split(" ", 3);
      return words.length < 3
          ? Optional.empty()
          : GuestUid.parse(words[1]).map(uid -> new Grant(State.parse(words[0]), uid, words[2]));
    }

    String line() {
      return state.word() + " " + guest + " " + entry + "\n";
    }

    boolean inForce() {
      return state == State.GIVEN;
    }

    boolean isWithdrawn() {
      return state == State.WITHDRAWN;
    }

    Grant in(State next) {
      return new Grant(next, guest, entry);
    }

    Grant ended() {
      return in(State.ENDED);
    }
  }

  /** What has a VMID. */
  public enum Holder {
    NOBODY,
    RESERVATION,
    GUEST,
    /** A guest whose destruction has begun. */
    DESTROYED
  }

  private static String path(VmId vmid) {
    return DIRECTORY + "/" + vmid;
  }

  /** The holders of the VMIDs that are not free. */
  public Map<VmId, Holder> holders() throws IOException {
    Map<VmId, Holder> holders = new HashMap<>();
    for (var guest : tree.guests().all()) {
      String lock = guest.config().get("lock", "");
      Holder other = lock.equals("destroyed") ? Holder.DESTROYED : Holder.GUEST;
      holders.put(guest.id(), RESERVING.contains(lock) ? Holder.RESERVATION : other);
    }
    return holders;
  }

  /** Whether a guest that has or had the VMID may still have entries. */
  public boolean hasRecord(VmId vmid) throws IOException {
    return read(vmid).stream().anyMatch(Grant::inForce);
  }

  /** Whether {@link #record} would change nothing. */
  public boolean isRecorded(UserFile file, VmId vmid) throws IOException {
    List<Grant> grants = read(vmid);
    return grants.stream().noneMatch(Grant::isWithdrawn)
        && entries(grants, Grant::inForce).containsAll(entries(file, vmid));
  }

  /** Records the entries of a guest that exists. */
  public void record(UserFile file, VmId vmid) throws IOException {
    if (!isRecorded(file, vmid)) {
      GuestUid guest = new GuestIdentities(tree.root()).require(vmid);
      Set<String> entries = entries(file, vmid);
      write(
          vmid,
          Stream.concat(
              entries.stream().map(entry -> new Grant(State.GIVEN, guest, entry)),
              read(vmid).stream().filter(old -> !entries.contains(old.entry)).map(Grant::ended)));
    }
  }

  /** The file without the entries of the last guest that had a free VMID. */
  public UserFile withoutLeftovers(UserFile file, VmId vmid) throws IOException {
    return without(file, vmid, entries(read(vmid), Grant::inForce));
  }

  /** Call when user.cfg is stored {@link #withoutLeftovers}. */
  public void end(VmId vmid) throws IOException {
    if (hasRecord(vmid)) {
      write(vmid, read(vmid).stream().map(Grant::ended));
    }
  }

  /**
   * As {@link #end}, before a creation: {@link #withReturned} undoes it for a restored guest.
   *
   * @param before user.cfg with the leftovers
   */
  public void withdraw(UserFile before, VmId vmid) throws IOException {
    Set<String> taken = entries(before, vmid);
    write(
        vmid,
        read(vmid).stream()
            .map(old ->
                old.inForce() && taken.contains(old.entry)
                    ? old.in(State.WITHDRAWN)
                    : old.ended()));
  }

  /** The file with the entries that were withdrawn from the guest which has the VMID again. */
  public UserFile withReturned(UserFile file, VmId vmid) throws IOException {
    List<Grant> withdrawn = read(vmid).stream().filter(Grant::isWithdrawn).toList();
    if (withdrawn.isEmpty()) {
      return file;
    }
    Optional<GuestUid> present = new GuestIdentities(tree.root()).owners(vmid).present();
    UserFile whole = file;
    for (String entry : entries(withdrawn, old -> present.equals(Optional.of(old.guest)))) {
      whole = with(whole, vmid, entry.split(" ", -1));
    }
    return whole;
  }

  /** Leaves out an entry whose holder, role or pool was deleted meanwhile. */
  private static UserFile with(UserFile file, VmId vmid, String[] words) {
    if (words.length == 3 && hasHolder(file, words[1]) && file.privilegesOf(words[2]).isPresent()) {
      return file.grant(
          new UserEntry.Acl(true, "/vms/" + vmid, Set.of(words[1]), Set.of(words[2])));
    }
    if (words.length == 2 && file.pool(words[1]).isPresent() && file.poolOf(vmid).isEmpty()) {
      UserEntry.Pool pool = file.pool(words[1]).get();
      Set<String> guests = new TreeSet<>(pool.guests());
      guests.add(vmid.toString());
      return file.with(new UserEntry.Pool(pool.name(), pool.comment(), guests, pool.storages()));
    }
    return file;
  }

  private static boolean hasHolder(UserFile file, String holder) {
    return holder.startsWith("@")
        ? file.group(holder.substring(1)).isPresent()
        : Stream.concat(
                file.all(UserEntry.User.class).stream().map(UserEntry.User::id),
                file.all(UserEntry.Token.class).stream().map(UserEntry.Token::id))
            .anyMatch(id -> id.toString().equals(holder));
  }

  /**
   * A saved user.cfg without the entries that were given for another guest than the one which has
   * their VMID now. A free VMID keeps them, because the same restore may bring its guest back.
   *
   * @param notes receives what is left out
   */
  public String restored(String saved, List<String> notes) throws IOException {
    UserFile present = UserFile.parse(tree.read(UserFile.PATH).orElse(""));
    UserFile file = UserFile.parse(saved);
    Set<String> recorded = new TreeSet<>(tree.list(DIRECTORY));
    recorded.retainAll(file.assignedVmids());
    List<String> changed = new ArrayList<>();
    for (VmId vmid : recorded.stream().filter(VmId::isValid).map(VmId::parse).toList()) {
      VmidOwners owners = new GuestIdentities(tree.root()).owners(vmid);
      Set<String> foreign =
          entries(read(vmid), old -> !old.inForce() && !owners.continues(old.guest));
      foreign.retainAll(entries(file, vmid));
      foreign.removeAll(entries(present, vmid));
      if (owners.present().isPresent() && !foreign.isEmpty()) {
        file = without(file, vmid, foreign);
        changed.add(vmid.toString());
      }
    }
    if (changed.isEmpty()) {
      return saved;
    }
    notes.add(
        "these VMIDs have new guests, which do not get the permissions and pools of the former ones: "
            + String.join(", ", changed));
    return file.text();
  }

  private static UserFile without(UserFile file, VmId vmid, Set<String> entries) {
    UserFile left = file;
    for (String entry : entries) {
      String[] words = entry.split(" ", -1);
      if (words.length == 3) {
        left =
            left.revoke(
                new UserEntry.Acl(true, "/vms/" + vmid, Set.of(words[1]), Set.of(words[2])));
      } else if (words.length == 2 && left.pool(words[1]).isPresent()) {
        UserEntry.Pool pool = left.pool(words[1]).get();
        Set<String> guests = new TreeSet<>(pool.guests());
        if (guests.remove(vmid.toString())) {
          left =
              left.with(new UserEntry.Pool(pool.name(), pool.comment(), guests, pool.storages()));
        }
      }
    }
    return left;
  }

  private static Set<String> entries(List<Grant> grants, Predicate<Grant> which) {
    return grants.stream()
        .filter(which)
        .map(Grant::entry)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> entries(UserFile file, VmId vmid) {
    Set<String> entries = new TreeSet<>();
    String path = "/vms/" + vmid;
    for (UserEntry.Acl acl : file.all(UserEntry.Acl.class)) {
      if (acl.path().equals(path)) {
        for (String holder : acl.holders()) {
          acl.roles().forEach(role -> entries.add("acl " + holder + " " + role));
        }
      }
    }
    for (UserEntry.Pool pool : file.all(UserEntry.Pool.class)) {
      if (pool.guests().contains(vmid.toString())) {
        entries.add("pool " + pool.name());
      }
    }
    return entries;
  }

  private List<Grant> read(VmId vmid) throws IOException {
    return tree.read(path(vmid))
        .orElse("")
        .lines()
        .flatMap(line -> Grant.parse(line).stream())
        .toList();
  }

  private void write(VmId vmid, Stream<Grant> newestFirst) throws IOException {
    tree.directories(DIRECTORY);
    tree.write(
        path(vmid), newestFirst.limit(GRANTS_MAX).map(Grant::line).collect(Collectors.joining()));
  }
}
