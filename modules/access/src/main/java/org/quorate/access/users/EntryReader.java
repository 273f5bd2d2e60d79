package org.quorate.access.users;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;

/** Parses one line of {@code user.cfg}, and reports what it skips. */
final class EntryReader {
  /** Names of groups, pools and roles. */
  static final Pattern NAME =
      Pattern.compile("(?!\\.+(?:/|$))[A-Za-z0-9._-][A-Za-z0-9._/-]{0,127}");

  private static final int TIME_DIGITS = 12;

  private final String[] fields;
  private final Consumer<Message> notices;

  private EntryReader(String line, Consumer<Message> notices) {
    fields = line.split(":", -1);
    this.notices = notices;
  }

  /**
   * Parses the line; null for an unknown entry type.
   *
   * @param notices receives the list items that were skipped
   * @throws InvalidInput when the line is invalid
   */
  static @Nullable UserEntry read(String line, Consumer<Message> notices) {
    EntryReader in = new EntryReader(line, notices);
    return switch (in.fields[0].strip()) {
      case "user" -> in.user();
      case "token" -> in.token();
      case "group" -> new UserEntry.Group(in.name(1), in.members(2), in.text(3));
      case "pool" -> new UserEntry.Pool(in.name(1), in.text(2), in.list(3), in.list(4));
      case "role" -> new UserEntry.Role(in.name(1), in.privileges(2));
      case "acl" -> in.acl();
      default -> null;
    };
  }

  /** The {@link UserEntry#key} of a line about a user or token, even if it cannot be read. */
  static @Nullable String accountKey(String line) {
    EntryReader in = new EntryReader(line, notice -> {});
    String kind = in.field(0);
    return kind.equals("user") || kind.equals("token") ? kind + ":" + in.field(1) : null;
  }

  private UserEntry user() {
    UserId id = UserId.parse(field(1));
    if (id.isToken()) {
      throw new InvalidInput(
          Message.of("access.entry-realm", "the realm of a user ID must not contain '!'"));
    }
    return new UserEntry.User(
        id, flag(2, "enable"), time(3), text(4), text(5), text(6), text(7), Secret.of(text(8)));
  }

  private UserEntry token() {
    UserId id = UserId.parse(field(1));
    if (!id.isToken()) {
      throw new InvalidInput(
          Message.of("access.entry-token-id", "a token ID must have the form USER@REALM!NAME"));
    }
    // Privilege separation is on unless the line explicitly disables it.
    return new UserEntry.Token(id, time(2), !field(3).equals("0"), text(4));
  }

  private UserEntry acl() {
    boolean propagate = flag(1, "propagate");
    Set<String> holders = list(3);
    Set<String> roles = list(4);
    if (holders.isEmpty() || roles.isEmpty()) {
      throw new InvalidInput(
          Message.of("access.entry-acl-empty", "the ACL entry is empty: specify users and roles"));
    }
    return new UserEntry.Acl(propagate, AccessPath.normal(field(2)), holders, roles);
  }

  private String field(int index) {
    return index < fields.length ? fields[index].strip() : "";
  }

  private String text(int index) {
    return FieldText.decode(field(index));
  }

  private String name(int index) {
    String name = field(index);
    if (!NAME.matcher(name).matches()) {
      throw new InvalidInput(
          Message.of(
              "access.entry-name",
              "'{name}' is not a valid name: use at most 128 letters, digits and . _ -",
              Quoted.of(name)));
    }
    return name;
  }

  private boolean flag(int index, String what) {
    return switch (field(index)) {
      case "1" -> true;
      case "0", "" -> false;
      default ->
          throw new InvalidInput(
              Message.of(
                  "access.entry-flag",
                  "{key} is '{value}': use 0 or 1",
                  what,
                  Quoted.of(field(index))));
    };
  }

  private long time(int index) {
    String text = field(index);
    if (text.isEmpty()) {
      return 0;
    }
    if (text.length() > TIME_DIGITS || !text.matches("[0-9]+")) {
      throw new InvalidInput(
          Message.of(
              "access.entry-expire",
              "expire is '{value}': use seconds since the epoch, or 0 for never",
              Quoted.of(text)));
    }
    return Long.parseLong(text);
  }

  private Set<String> list(int index) {
    Set<String> items = new LinkedHashSet<>(Arrays.asList(field(index).split("[,;\\s]+")));
    items.remove("");
    return items;
  }

  private Set<String> members(int index) {
    Set<String> members = new LinkedHashSet<>();
    for (String item : list(index)) {
      try {
        members.add(UserId.parse(item).toString());
      } catch (InvalidInput refused) {
        notices.accept(ErrorText.message(refused));
      }
    }
    return members;
  }

  private Set<String> privileges(int index) {
    Set<String> privileges = list(index);
    for (String item : privileges) {
      if (!Roles.PRIVILEGES.contains(item)) {
        notices.accept(
            Message.of(
                "access.unknown-privilege",
                "privilege '{privilege}' does not exist",
                Quoted.of(item)));
      }
    }
    return privileges;
  }
}
