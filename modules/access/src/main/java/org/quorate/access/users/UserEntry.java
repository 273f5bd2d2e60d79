package org.quorate.access.users;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/** One parsed line of {@code user.cfg}. Times are seconds since 1970; 0 means never. */
public sealed interface UserEntry {
  /** Two lines with the same key describe the same object. */
  String key();

  /** The line as Proxmox VE writes it. */
  String line();

  /** The position of its entry type in the file. */
  int rank();

  /**
   * A user.
   *
   * @param keys the secrets of an older kind of second factor, or a marker that the user has
   *     factors in {@code priv/tfa.cfg}
   */
  record User(
      UserId id,
      boolean enabled,
      long expire,
      String firstName,
      String lastName,
      String email,
      String comment,
      Secret keys)
      implements UserEntry {
    /** A user without names, comment and keys, who does not expire. */
    public static User of(UserId id, boolean enabled) {
      return new User(id, enabled, 0, "", "", "", "", Secret.of(""));
    }

    /** The value of {@link #keys} when it is only a marker, such as {@code x}, and not a secret. */
    public Optional<String> keysMarker() {
      return Optional.of(keys.reveal()).filter(text -> text.matches("x(![a-z0-9]{1,10})?"));
    }

    @Override
    public String key() {
      return "user:" + id;
    }

    @Override
    public String line() {
      return fields(
          "user",
          id.toString(),
          flag(enabled),
          Long.toString(expire),
          FieldText.encode(firstName),
          FieldText.encode(lastName),
          FieldText.encode(email),
          FieldText.encode(comment),
          FieldText.encode(keys.reveal()));
    }

    @Override
    public int rank() {
      return 0;
    }
  }

  /**
   * A user's API token.
   *
   * @param separated privilege separation: its privileges are the intersection of its own and its
   *     owner's; otherwise they equal its owner's
   */
  record Token(UserId id, long expire, boolean separated, String comment) implements UserEntry {
    @Override
    public String key() {
      return "token:" + id;
    }

    @Override
    public String line() {
      return fields(
          "token",
          id.toString(),
          Long.toString(expire),
          flag(separated),
          FieldText.encode(comment));
    }

    @Override
    public int rank() {
      return 0;
    }
  }

  /** A user group. */
  record Group(String name, Set<String> members, String comment) implements UserEntry {
    @Override
    public String key() {
      return "group:" + name;
    }

    @Override
    public String line() {
      return fields("group", name, list(members), FieldText.encode(comment));
    }

    @Override
    public int rank() {
      return 1;
    }
  }

  /** A resource pool of guests and storages. */
  record Pool(String name, String comment, Set<String> guests, Set<String> storages)
      implements UserEntry {
    @Override
    public String key() {
      return "pool:" + name;
    }

    @Override
    public String line() {
      return fields("pool", name, FieldText.encode(comment), list(guests), list(storages));
    }

    @Override
    public int rank() {
      return 2;
    }
  }

  /** A custom role. */
  record Role(String name, Set<String> privileges) implements UserEntry {
    @Override
    public String key() {
      return "role:" + name;
    }

    @Override
    public String line() {
      return fields("role", name, list(privileges));
    }

    @Override
    public int rank() {
      return 3;
    }
  }

  /**
   * Roles granted on a path.
   *
   * @param propagate also on everything below it
   * @param holders users, tokens, and groups with an {@code @} before their name
   */
  record Acl(boolean propagate, String path, Set<String> holders, Set<String> roles)
      implements UserEntry {
    @Override
    public String key() {
      return line();
    }

    @Override
    public String line() {
      return fields("acl", flag(propagate), path, list(holders), list(roles));
    }

    @Override
    public int rank() {
      return 4;
    }
  }

  private static String fields(String... fields) {
    return String.join(":", fields) + ":";
  }

  private static String flag(boolean value) {
    return value ? "1" : "0";
  }

  private static String list(Collection<String> items) {
    for (String item : items) {
      if (item.indexOf(',') >= 0 || item.indexOf(';') >= 0) {
        throw new InvalidInput(
            Message.of(
                "access.entry-separator",
                "'{item}' cannot be listed in user.cfg: it has a comma or semicolon",
                Quoted.of(item)));
      }
    }
    return new TreeSet<>(items).stream().collect(Collectors.joining(","));
  }
}
