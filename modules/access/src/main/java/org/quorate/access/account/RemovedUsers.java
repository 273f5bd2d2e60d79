package org.quorate.access.account;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.access.store.AccessStore;
import org.quorate.access.store.SecretFile;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.model.UserId;

/** Makes sure that no credential of a removed user works for a new user of the same name. */
public final class RemovedUsers {
  /** A day: far longer than a ticket's lifetime, even with clock skew between nodes. */
  private static final long KEPT_SECONDS = 24 * 3600;

  /** Up to this many removals are kept at any age, because this node's clock may be ahead. */
  private static final int ALWAYS_KEPT = 1000;

  /** Tickets that are dated further ahead are refused anyway. */
  private static final long AHEAD_SECONDS = 300;

  /** The realm whose passwords are in {@link SecretFile#PASSWORDS}. */
  private static final String PASSWORD_REALM = "pve";

  private RemovedUsers() {}

  /** Revokes the tickets, passwords, token secrets and second factors of users just removed. */
  public static void revokeCredentials(AccessStore files, Collection<UserId> users) {
    if (users.isEmpty()) {
      return;
    }
    revokeTickets(files, users);
    Set<String> names =
        users.stream()
            .filter(user -> user.realm().equals(PASSWORD_REALM))
            .map(UserId::name)
            .collect(Collectors.toSet());
    files.forget(SecretFile.PASSWORDS, (name, hash) -> names.contains(name));
    Set<String> ids = users.stream().map(UserId::toString).collect(Collectors.toSet());
    for (SecretFile file : Set.of(SecretFile.TOKENS, SecretFile.TOKEN_HASHES)) {
      files.forget(file, (token, secret) -> ids.contains(token.replaceFirst("![^!@]*$", "")));
    }
    SecondFactors.forget(files, users);
  }

  /**
   * Dates the removal of a namesake again when a user is created: its clock may have been wrong.
   */
  static void confirm(AccessStore files, UserId user) {
    long now = files.now();
    if (files
        .secret(SecretFile.REVOKED_TICKETS, user.toString())
        .filter(text -> time(text) < now || time(text) > now + AHEAD_SECONDS)
        .isPresent()) {
      revokeTickets(files, List.of(user));
    }
  }

  private static void revokeTickets(AccessStore files, Collection<UserId> users) {
    long now = files.now();
    files.editText(
        SecretFile.REVOKED_TICKETS.path(),
        text -> {
          Map<String, Long> until = new HashMap<>();
          long oldest = text.lines().count() > ALWAYS_KEPT ? now - KEPT_SECONDS : 0;
          text.lines()
              .map(line -> line.split(" ", 2))
              .filter(parts -> parts.length == 2 && time(parts[1]) > oldest)
              .forEach(parts -> until.put(parts[0], time(parts[1])));
          // After an earlier removal, tickets were dated one second later than it.
          users.forEach(user ->
              until.merge(
                  user.toString(),
                  now,
                  (old, same) -> old > now + AHEAD_SECONDS ? now : Math.max(old + 1, now)));
          return until.entrySet().stream()
              .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
              .sorted()
              .collect(Collectors.joining());
        });
  }

  /** The earliest issue time of a valid ticket of this user, in seconds since 1970. */
  public static long ticketsValidFrom(AccessStore files, UserId user) {
    return files
        .secret(SecretFile.REVOKED_TICKETS, user.toString())
        .map(text -> time(text) + 1)
        .filter(from -> from <= files.now() + AHEAD_SECONDS)
        .orElse(0L);
  }

  private static long time(String text) {
    return text.matches("[0-9]{1,12}") ? Long.parseLong(text) : 0;
  }
}
