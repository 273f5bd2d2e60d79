package org.quorate.access.account;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.store.GuestGrants;
import org.quorate.access.store.Revocations;
import org.quorate.access.store.SecretFile;
import org.quorate.access.tfa.RestoredFactors;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.UserId;

/**
 * What a restore writes into the files of users and credentials: what was lost returns, and what
 * was revoked does not. A credential is revoked if {@link Revocations} lists it. Not every node
 * keeps that list, so it is also revoked if both its entry in user.cfg and its secret are gone,
 * which no loss of one file explains.
 */
public final class RestoredAccounts {
  private static final List<SecretFile> TOKEN_FILES =
      List.of(SecretFile.TOKENS, SecretFile.TOKEN_HASHES);

  private final Map<String, String> present;
  private final boolean sameCluster;
  private final List<String> notes;
  private final Revocations revoked;
  private final UserFile users;

  /** Reads a present file by its path below /etc/pve. */
  @FunctionalInterface
  public interface PresentText {
    Optional<String> read(String path) throws IOException;
  }

  private RestoredAccounts(Map<String, String> present, boolean sameCluster, List<String> notes) {
    this.present = present;
    this.sameCluster = sameCluster;
    this.notes = notes;
    revoked = new Revocations(present.getOrDefault(Revocations.PATH, ""));
    users = UserFile.parse(present.getOrDefault(UserFile.PATH, ""));
  }

  /**
   * The text to write instead of the saved one.
   *
   * @param sameCluster whether the present files are later versions of the saved ones
   * @param notes receives what is not restored
   */
  public static String text(
      GuestGrants grants,
      String path,
      String saved,
      PresentText files,
      boolean sameCluster,
      List<String> notes)
      throws IOException {
    Map<String, String> present = new HashMap<>();
    for (String file :
        Stream.concat(
                Stream.of(path, UserFile.PATH, Revocations.PATH),
                Stream.of(SecretFile.values()).map(SecretFile::path))
            .distinct()
            .toList()) {
      files.read(file).ifPresent(text -> present.put(file, text));
    }
    String merged = new RestoredAccounts(present, sameCluster, notes).merged(path, saved);
    return path.equals(UserFile.PATH) ? grants.restored(merged, notes) : merged;
  }

  private String merged(String path, String saved) {
    if (path.equals(UserFile.PATH)) {
      return users(saved);
    }
    if (path.equals(RestoredFactors.PATH)) {
      return RestoredFactors.merged(
          saved, Optional.ofNullable(present.get(path)), sameCluster, revoked, notes);
    }
    String now = present.getOrDefault(path, "");
    if (RestoredFactors.mustStay(path, now)) {
      notes.add("it stays as it is, because the saved version may have revoked second factors");
      return now;
    }
    return Stream.of(SecretFile.values())
        .filter(file -> file.path().equals(path))
        .findFirst()
        .map(file -> secrets(file, saved))
        .orElse(saved);
  }

  private String users(String saved) {
    UserFile file = UserFile.parse(saved);
    Set<String> removals = names(List.of(SecretFile.REVOKED_TICKETS));
    Set<String> secrets = names(TOKEN_FILES);
    List<UserEntry> changed = new ArrayList<>();
    List<UserEntry.Token> gone = new ArrayList<>();
    List<String> disabled = new ArrayList<>();
    for (UserEntry.User user : file.all(UserEntry.User.class)) {
      Optional<UserEntry.User> now =
          users.user(user.id()).filter(_ -> present.containsKey(UserFile.PATH));
      boolean removed =
          revoked.has(user.key())
              || (present.containsKey(UserFile.PATH) && removals.contains(user.id().toString()));
      UserEntry.User restored =
          new UserEntry.User(
              user.id(),
              user.enabled() && now.map(UserEntry.User::enabled).orElse(!removed),
              earlier(user.expire(), now.map(UserEntry.User::expire).orElse(0L)),
              user.firstName(),
              user.lastName(),
              user.email(),
              user.comment(),
              now.map(UserEntry.User::keys)
                  .filter(keys -> !keys.reveal().isEmpty())
                  .orElse(user.keys()));
      if (!restored.equals(user)) {
        changed.add(restored);
      }
      if (user.enabled() && !restored.enabled()) {
        disabled.add(user.id().toString());
      }
    }
    for (UserEntry.Token token : file.all(UserEntry.Token.class)) {
      Optional<UserEntry.Token> now = users.token(token.id());
      long expire = earlier(token.expire(), now.map(UserEntry.Token::expire).orElse(0L));
      if (now.isEmpty()
          && (revoked.has(token.key())
              || (hasLater(TOKEN_FILES) && !secrets.contains(token.id().toString())))) {
        gone.add(token);
      } else if (expire != token.expire()) {
        changed.add(new UserEntry.Token(token.id(), expire, token.separated(), token.comment()));
      }
    }
    List<String> tokens = gone.stream().map(token -> token.id().toString()).toList();
    note(
        "these users were disabled or removed since, and stay disabled until 'pveum user modify USER --enable 1'",
        disabled);
    note("these tokens stay revoked", tokens);
    return changed.isEmpty() && gone.isEmpty()
        ? saved
        : file.changed(gone, changed).withoutHolders(Set.copyOf(tokens)).text();
  }

  /** The earlier of two expiry times; 0 is never. */
  private static long earlier(long one, long other) {
    return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
  }

  /** The present secrets stay, because they are the newer ones. */
  private String secrets(SecretFile file, String saved) {
    List<String> lines =
        new ArrayList<>(
            present.getOrDefault(file.path(), "").lines().filter(file::isValid).toList());
    Set<String> kept = new HashSet<>(lines);
    Set<String> replaced = names(file == SecretFile.PASSWORDS ? List.of(file) : TOKEN_FILES);
    Set<String> accounts = accounts(file);
    List<String> left = new ArrayList<>();
    for (String line : saved.lines().filter(one -> !kept.contains(one)).toList()) {
      String name = file.name(line).orElse("");
      if (replaced.contains(name)
          || revoked.has(line.strip())
          || (file.isValid(line) && hasLater(List.of(file)) && !accounts.contains(name))) {
        left.add(name);
      } else {
        lines.add(line);
      }
    }
    note(
        "the secrets of these accounts were replaced or revoked since, and are not restored", left);
    return Set.copyOf(lines).equals(saved.lines().collect(Collectors.toSet()))
        ? saved
        : lines.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  /**
   * The accounts in the present user.cfg, as a file of secrets names them, without removed users
   * that a restore has brought back.
   */
  private Set<String> accounts(SecretFile file) {
    Set<String> removals = names(List.of(SecretFile.REVOKED_TICKETS));
    Stream<String> names =
        file == SecretFile.PASSWORDS
            ? users.all(UserEntry.User.class).stream()
                .filter(user -> user.enabled() || !removals.contains(user.id().toString()))
                .map(UserEntry.User::id)
                .filter(id -> id.realm().equals(PveRealm.NAME))
                .map(UserId::name)
            : users.all(UserEntry.Token.class).stream().map(token -> token.id().toString());
    return names.collect(Collectors.toSet());
  }

  /** The accounts that have a value in one of these present files. */
  private Set<String> names(List<SecretFile> files) {
    return files.stream()
        .flatMap(file ->
            present
                .getOrDefault(file.path(), "")
                .lines()
                .filter(file::isValid)
                .flatMap(line -> file.name(line).stream()))
        .collect(Collectors.toSet());
  }

  /** Whether one of these files exists, and descends from the saved one. */
  private boolean hasLater(List<SecretFile> files) {
    return sameCluster && files.stream().map(SecretFile::path).anyMatch(present::containsKey);
  }

  private void note(String text, List<String> names) {
    if (!names.isEmpty()) {
      notes.add(text + ": " + String.join(", ", names));
    }
  }
}
