package org.quorate.access.store;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.quorate.access.store.GuestGrants.Holder;
import org.quorate.access.users.PrivilegeResolver;
import org.quorate.access.users.Privileges;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.FileLock;
import org.quorate.tree.FileReserve;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.Tree;

/**
 * The current {@code user.cfg}, so that a revocation takes effect immediately on every node. It is
 * read when something in /etc/pve has changed, and parsed when its text has.
 */
public final class AccessStore implements Privileges {
  private record Cached(String text, UserFile file, PrivilegeResolver decision) {
    @Override
    public String toString() {
      return UserFile.PATH; // The text may hold the secrets of second factors.
    }
  }

  /** Equal for the same user as long as no privileges change. */
  private record Rights(Tree tree, PrivilegeResolver decision, UserId user) implements Held {
    @Override
    public boolean has(String path, String privilege) {
      return decision.on(user, path).containsKey(privilege);
    }

    @Override
    public Optional<Long> claimed(VmId vmid, long backupTime) throws IOException {
      return FormerGuests.read(tree, vmid).hasReturned(backupTime)
          ? tree.read(VmidClaims.path(vmid)).map(VmidClaims::seconds)
          : claimed(vmid);
    }

    @Override
    public Optional<Long> claimed(VmId vmid) throws IOException {
      Optional<Long> claim = tree.read(VmidClaims.path(vmid)).map(VmidClaims::seconds);
      long ended = FormerGuests.read(tree, vmid).lastEnd();
      // Privileges on a free VMID are granted to restore its guest.
      return ended > claim.orElse(0L)
              && tree.guests().all().stream().anyMatch(guest -> guest.id().equals(vmid))
          ? Optional.of(ended)
          : claim;
    }
  }

  private final Tree tree;
  private final TextCache texts;
  private final FileLock lock;
  private final InstantSource clock;

  /** What was read last; replaced when the text differs. */
  private volatile @Nullable Cached known;

  public AccessStore(Tree tree, FileLock lock, InstantSource clock) {
    this.tree = tree;
    this.texts = new TextCache(tree);
    this.lock = lock;
    this.clock = clock;
  }

  /** The caller reports every change of /etc/pve to {@link #invalidateCache} from now on. */
  public void enableCache() {
    texts.enable();
  }

  /** Something in /etc/pve changed. */
  public void invalidateCache() {
    texts.invalidate();
  }

  /** Changes are no longer reported, so every file is read each time. This is the initial state. */
  public void disableCache() {
    texts.disable();
  }

  public UserFile file() {
    return read().file();
  }

  /**
   * The file from which the caller's privileges were computed. It is not read again, so lists may
   * call this per row.
   */
  public UserFile fileOf(Held held) {
    return held instanceof Rights rights ? rights.decision().file() : file();
  }

  public PrivilegeResolver decision() {
    return read().decision();
  }

  /**
   * A user's name as spelled in user.cfg.
   *
   * @param ignoresCase whether a realm is case-insensitive
   */
  public String spelled(String user, Predicate<String> ignoresCase) {
    String realm = user.substring(user.lastIndexOf('@') + 1);
    if (!ignoresCase.test(realm)) {
      return user;
    }
    return file().all(UserEntry.User.class).stream()
        .map(one -> one.id().toString())
        .filter(user::equalsIgnoreCase)
        .findFirst()
        .orElse(user);
  }

  /** Whether the user or token exists, is enabled and has not expired. */
  public boolean active(UserId who) {
    return decision().active(who, now());
  }

  /** In seconds since 1970. */
  public long now() {
    return clock.instant().getEpochSecond();
  }

  @Override
  public Optional<Held> of(UserId user) {
    PrivilegeResolver decision = decision();
    return decision.active(user, now())
        ? Optional.of(new Rights(tree, decision, user))
        : Optional.empty();
  }

  /**
   * Edits the file under the cluster lock.
   *
   * @throws Refused when the edit refuses, or the file cannot be written
   */
  public void edit(UnaryOperator<UserFile> edit) {
    locked(() -> {
      UserFile before = UserFile.parse(tree.read(UserFile.PATH).orElse(""));
      UserFile changed = edit.apply(before);
      String after = changed.text();
      if (!after.equals(before.text())) {
        FileReserve.write(tree, UserFile.PATH, before.text(), after);
        Revocations.record(tree, Revocations.of(before), Revocations.of(changed));
      }
    });
  }

  /**
   * As {@link #edit}, for an edit that gives access to VMIDs. It is for the guests that have them
   * now, and on a free VMID for the next guest.
   */
  public void grantOn(List<VmId> vmids, UserId grantor, UnaryOperator<UserFile> edit) {
    if (vmids.isEmpty()) {
      edit(edit);
      return;
    }
    GuestGrants grants = new GuestGrants(tree);
    Map<VmId, Holder> meant;
    try {
      meant = grants.holders();
    } catch (IOException unreadable) {
      throw unavailable(unreadable);
    }
    locked(() -> {
      Map<VmId, Holder> holders = grants.holders();
      UserFile before = UserFile.parse(tree.read(UserFile.PATH).orElse(""));
      UserFile file = before;
      List<VmId> vacated = new ArrayList<>();
      for (VmId vmid : vmids) {
        Holder holder = holders.getOrDefault(vmid, Holder.NOBODY);
        if (holder == Holder.DESTROYED
            || (holder != Holder.GUEST && meant.get(vmid) == Holder.GUEST)) {
          throw new Refused(
              Message.of(
                  "access.guest-destroyed",
                  "cannot give access to guest {vmid}: it is being destroyed",
                  vmid));
        }
        if (holder == Holder.NOBODY && grants.hasRecord(vmid)) {
          file = grants.withoutLeftovers(file, vmid);
          requireGrantor(file, grantor, "/vms/" + vmid);
          vacated.add(vmid);
        }
      }
      UserFile after = edit.apply(file);
      for (VmId vmid : vmids) {
        if (holders.get(vmid) == Holder.GUEST) {
          grants.record(after, vmid);
        }
      }
      if (!after.text().equals(before.text())) {
        FileReserve.write(tree, UserFile.PATH, before.text(), after.text());
      }
      for (VmId vmid : vacated) {
        grants.end(vmid);
      }
    });
  }

  /** The users of a former guest must not pass their privileges on to the next one. */
  private static void requireGrantor(UserFile file, UserId grantor, String path) {
    Set<String> held = new PrivilegeResolver(file).on(grantor, path).keySet();
    if (!grantor.equals(UserId.ROOT)
        && !held.contains("Permissions.Modify")
        && !held.contains("VM.Allocate")) {
      throw new Refused(
          Refused.Reason.FORBIDDEN,
          Message.of(
              "access.former-guest",
              "your privileges on {path} have ended with its guest: ask an administrator",
              path));
    }
  }

  /** Looks up a secret; empty if there is none. */
  public Optional<String> secret(SecretFile file, String name) {
    try {
      return file.find(texts.read(file.path()).orElse(""), name);
    } catch (IOException unreadable) {
      throw unavailable(unreadable);
    }
  }

  /** Refuses early what {@link #keep} would refuse after user.cfg was changed. */
  public void requireRoom(SecretFile file) {
    FileReserve.requireRoom(file.path(), text(file));
  }

  /** Removes a token's secret, whether it is stored hashed or in clear text. */
  public void forgetToken(UserId token) {
    keep(SecretFile.TOKENS, token.toString(), null);
    keep(SecretFile.TOKEN_HASHES, token.toString(), null);
  }

  /**
   * Writes a secret.
   *
   * @param secret null removes it
   */
  public void keep(SecretFile file, String name, @Nullable String secret) {
    editText(
        file.path(), text -> file.with(text, name, secret), text -> Revocations.of(file, text));
  }

  /** Removes the secrets that {@code which} selects by name and value, in one write. */
  public void forget(SecretFile file, BiPredicate<String, String> which) {
    editText(file.path(), text -> file.without(text, which), text -> Revocations.of(file, text));
  }

  /** The content of a secret file; the same text as long as nothing in /etc/pve changes. */
  public String text(SecretFile file) {
    return text(file.path());
  }

  /** A file beside user.cfg; empty when there is none. */
  public String text(String path) {
    return optionalText(path).orElse("");
  }

  /** As {@link #text(String)}, but distinguishes a missing file from an empty one. */
  public Optional<String> optionalText(String path) {
    try {
      return texts.read(path);
    } catch (IOException unreadable) {
      throw unavailable(unreadable);
    }
  }

  /** Changes a file beside user.cfg, under the same lock. */
  public void editText(String path, UnaryOperator<String> edit) {
    editText(path, edit, _ -> Set.of());
  }

  /**
   * As above, and records the credentials that the change removes as {@link Revocations}.
   *
   * @param credentials names those in a text of the file
   */
  public void editText(
      String path, UnaryOperator<String> edit, Function<String, Set<String>> credentials) {
    locked(() -> {
      String before = tree.read(path).orElse("");
      String after = edit.apply(before);
      if (!after.equals(before)) {
        int name = path.lastIndexOf('/');
        if (name > 0) {
          tree.directories(path.substring(0, name));
        }
        FileReserve.write(tree, path, before, after);
        Revocations.record(tree, credentials.apply(before), credentials.apply(after));
      }
    });
  }

  /** One lock covers all files, because editing a user also changes the user's secrets. */
  private void locked(FileLock.Edit edit) {
    try {
      lock.edit(UserFile.PATH, edit);
    } finally {
      texts.invalidate();
    }
  }

  private Cached read() {
    String text;
    try {
      text = texts.read(UserFile.PATH).orElse("");
    } catch (IOException unreadable) {
      throw unavailable(unreadable);
    }
    Cached last = known;
    if (last == null || !last.text().equals(text)) {
      UserFile file = UserFile.parse(text);
      last = new Cached(text, file, new PrivilegeResolver(file));
      known = last;
    }
    return last;
  }

  private static Refused unavailable(IOException unreadable) {
    return new Refused(
        Message.of(
            "access.users-unreadable",
            "cannot read the user configuration in /etc/pve ({cause}): see 'systemctl status quorate-clusterfs'",
            ErrorText.message(unreadable)));
  }
}
