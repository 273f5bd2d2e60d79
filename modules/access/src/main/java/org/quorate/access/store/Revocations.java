package org.quorate.access.store;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.tree.Tree;

/**
 * The credentials that were revoked, so that a restore does not bring them back. No restore
 * replaces this file. It has one digest per line, the newest last.
 */
public final class Revocations {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "priv/quorate-revocations";

  /** Half of what a file may hold. The oldest matter only if their own file is lost too. */
  private static final int MAX = 16_000;

  private static final int DIGITS = 32;

  private final Set<String> digests;

  public Revocations(String text) {
    digests = new LinkedHashSet<>(text.lines().toList());
  }

  /**
   * @param credential as {@link #of(UserFile)} and its like name it
   */
  public boolean has(String credential) {
    return digests.contains(digest(credential));
  }

  /** The users who can log in, and the tokens. */
  static Set<String> of(UserFile file) {
    return Stream.concat(
            file.all(UserEntry.User.class).stream().filter(UserEntry.User::enabled),
            file.all(UserEntry.Token.class).stream())
        .map(UserEntry::key)
        .collect(Collectors.toSet());
  }

  /** The secrets in a text of the file. */
  static Set<String> of(SecretFile file, String text) {
    return file == SecretFile.REVOKED_TICKETS
        ? Set.of()
        : text.lines().map(String::strip).collect(Collectors.toSet());
  }

  /** Records a change of a file's credentials. The caller holds the lock of user.cfg. */
  static void record(Tree tree, Set<String> before, Set<String> after) throws IOException {
    if (before.equals(after)) {
      return;
    }
    Set<String> all = new Revocations(tree.read(PATH).orElse("")).digests;
    boolean changed = false;
    for (String credential : after) {
      changed |= !before.contains(credential) && all.remove(digest(credential));
    }
    for (String credential : before) {
      changed |= !after.contains(credential) && all.add(digest(credential));
    }
    if (changed) {
      tree.directories("priv");
      tree.write(
          PATH,
          all.stream()
              .skip(Math.max(0, all.size() - MAX))
              .map(line -> line + "\n")
              .collect(Collectors.joining()));
    }
  }

  private static String digest(String credential) {
    return DigestUtils.sha256Hex(credential).substring(0, DIGITS);
  }
}
