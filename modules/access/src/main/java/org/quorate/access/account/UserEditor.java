package org.quorate.access.account;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.store.AccessStore;
import org.quorate.access.store.SecretFile;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;

/** Creates, changes and deletes users. */
public final class UserEditor {

  private final AccessStore users;
  private final RealmFile realms;
  private final PveRealm passwords;

  public UserEditor(AccessStore users, RealmFile realms, PveRealm passwords) {
    this.users = users;
    this.realms = realms;
    this.passwords = passwords;
  }

  /**
   * Creates a user, who inherits no credentials of an earlier user of that name.
   *
   * @param properties sets the properties of the new user
   */
  public void create(
      UserId id,
      UnaryOperator<UserEntry.User> properties,
      List<String> groups,
      Optional<String> password) {

    boolean kept = id.realm().equals(PveRealm.NAME);
    boolean known = kept || id.realm().equals(UserId.ROOT.realm());
    if (!known
        && realms
            .realm(id.realm())
            .filter(realm -> RealmFile.isElsewhere(realm.type()))
            .isEmpty()) {
      throw Refused.parameter(
          "userid",
          Message.of("access.unknown-realm", "realm '{realm}' does not exist", id.realm()));
    }
    if (!kept && password.isPresent()) {
      throw Refused.parameter(
          "password",
          Message.of(
              "access.password-realm", "passwords can be set only for users of realm 'pve'"));
    }
    if (password.isPresent()) {
      users.requireRoom(SecretFile.PASSWORDS);
    }
    users.edit(file -> {
      if (id.equals(UserId.ROOT) || file.user(id).isPresent()) {
        throw new Refused(Message.of("access.user-exists", "user '{user}' already exists", id));
      }
      // Tokens may be left from a user of this name whose line was deleted by hand.
      UserFile out =
          file.changed(file.tokensOf(id), List.of(properties.apply(UserEntry.User.of(id, true))));
      return grouped(out, id, groups, false);
    });

    RemovedUsers.confirm(users, id);
    if (kept) {
      passwords.set(id.name(), password.orElse(null));
    }
    SecondFactors.forget(users, List.of(id));
  }

  /**
   * Changes a user.
   *
   * @param groups empty leaves the memberships as they are
   * @param append the user also stays in all other groups
   */
  public void update(
      UserId id,
      UnaryOperator<UserEntry.User> properties,
      Optional<List<String>> groups,
      boolean append) {
    users.edit(file -> {
      UserEntry.User user = file.requireUser(id);

      UserFile out = file.with(properties.apply(user));
      if (groups.isEmpty()) {
        return out;
      }

      return grouped(out, id, groups.get(), append);
    });
  }

  private static UserFile grouped(UserFile file, UserId id, List<String> groups, boolean append) {
    for (String name : groups) {
      if (file.group(name).isEmpty()) {
        throw Refused.parameter(
            "groups", Message.of("access.unknown-group", "no such group '{group}'", name));
      }
    }
    return file.withMember(id, groups, !append);
  }

  /** Deletes a user with all tokens, permissions and credentials. */
  public void delete(UserId id) {
    if (id.equals(UserId.ROOT)) {
      throw new Refused(Message.of("access.root-not-deletable", "root@pam cannot be deleted"));
    }

    users.edit(file -> {
      file.requireUser(id);
      return file.withoutUsers(List.of(id)).withoutHolders(file.holdersOf(List.of(id)));
    });
    RemovedUsers.revokeCredentials(users, List.of(id));
  }

  /** Confirms that the caller may go on with a change. */
  @FunctionalInterface
  public interface Confirmation {
    void require() throws InterruptedException;
  }

  /**
   * Sets the password of a user of the realm {@code pve}.
   *
   * @param confirmation runs after all other checks
   */
  public void setPassword(UserId user, String password, Confirmation confirmation)
      throws InterruptedException {
    UserFile file = users.file();

    file.requireUser(user);
    if (!user.realm().equals(PveRealm.NAME)) {
      throw Refused.parameter(
          "userid",
          Message.of(
              "access.pam-password",
              "users of realm 'pam' use their system password: change it with 'passwd'"));
    }
    confirmation.require();
    passwords.set(user.name(), password);
  }
}
