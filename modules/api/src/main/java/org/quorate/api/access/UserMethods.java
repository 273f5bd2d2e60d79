package org.quorate.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.access.account.UserEditor;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.model.config.Flag;

/** {@code /access/users}: user management. */
final class UserMethods implements MethodSet {
  private static final String USERS = "/access/users";
  private static final String USER = USERS + "/{userid}";

  /**
   * @param keys a marker, never the keys themselves
   */
  record UserSettings(
      boolean enable,
      long expire,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String firstname,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String lastname,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String email,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String comment,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String keys) {}

  /** Only the full list has the groups, separated by commas, and the tokens. */
  record UserRow(
      UserId userid,
      @JsonUnwrapped UserSettings settings,
      String realmType,
      @Nullable String groups,
      @Nullable List<TokenMethods.TokenRow> tokens) {}

  record UserDetails(
      @JsonUnwrapped UserSettings settings,
      List<String> groups,
      Map<String, TokenMethods.TokenSettings> tokens) {
    @Override
    public String toString() {
      return settings + " in " + groups;
    }
  }

  private final AccessStore users;
  private final UserEditor editor;
  private final RealmFile realms;

  UserMethods(AccessStore users, UserEditor editor, RealmFile realms) {
    this.realms = realms;
    this.users = users;
    this.editor = editor;
  }

  @Override
  public List<Method> methods() {
    UserRights rights = new UserRights(users);
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            USERS,
            "List the users that the caller manages, including the caller.",
            Parameters.builder()
                .optional("enabled", Type.BOOLEAN, "Only list enabled (1) or disabled (0) users")
                .optional("full", Type.BOOLEAN, "Include groups and API tokens")
                .build(),
            rights.visibleUsers(),
            Answering.withList(UserRow.class, this::list)),
        new Method(
            Verb.POST,
            USERS,
            "Create a user.",
            properties()
                .required("userid", Type.text(3, 64), "NAME@REALM")
                .optional(
                    "password",
                    Type.text(8, PveRealm.MAX_PASSWORD),
                    "Initial password (realm 'pve' only)")
                .build(),
            rights.create(),
            this::create),
        new Method(
            Verb.GET,
            USER,
            "A user.",
            Parameters.none(),
            rights.read(),
            Answering.with(UserDetails.class, this::read)),
        new Method(
            Verb.PUT,
            USER,
            "Change a user.",
            properties()
                .optional("append", Type.BOOLEAN, "Add the groups to the user's existing groups")
                .build(),
            rights.change(),
            this::change),
        new Method(
            Verb.DELETE,
            USER,
            "Delete a user, including the user's API tokens and permissions.",
            Parameters.none(),
            rights.delete(),
            this::delete));
  }

  private static Parameters.Builder properties() {
    return Parameters.builder()
        .optional("comment", AccessParameters.COMMENT, "Comment")
        .optional("email", Type.text(254), "Email address")
        .optional("enable", Type.BOOLEAN, "Enable the account (default: 1)")
        .emptyAs("expire", "0")
        .optional(
            "expire",
            AccessParameters.EXPIRE,
            "Expiration time in seconds since the epoch; 0 means never")
        .optional("firstname", Type.text(1024), "First name")
        .optional("lastname", Type.text(1024), "Last name")
        .optional("groups", Type.LIST, "List of groups")
        .optional(
            "keys",
            Type.text(1024),
            "Legacy two-factor keys; a user who has any must enroll a new second factor");
  }

  private List<UserRow> list(Call call) {
    UserFile file = users.file();
    List<UserEntry.User> all = new ArrayList<>(file.all(UserEntry.User.class));
    if (file.user(UserId.ROOT).isEmpty()) {
      all.addFirst(file.requireUser(UserId.ROOT));
    }
    boolean full = call.flag("full", false);
    Map<String, String> types = new HashMap<>();
    realms.all().forEach(realm -> types.put(realm.id(), realm.type()));
    List<UserRow> rows = new ArrayList<>();
    for (UserEntry.User user : all) {
      if (call.optional("enabled").map(Flag::isOn).orElse(user.enabled()) == user.enabled()) {
        rows.add(
            new UserRow(
                user.id(),
                settings(user),
                types.getOrDefault(user.id().realm(), user.id().realm()),
                full ? String.join(",", file.groupsOf(user.id())) : null,
                full ? TokenMethods.rows(file, user.id()) : null));
      }
    }
    return rows;
  }

  private static UserSettings settings(UserEntry.User user) {
    return new UserSettings(
        user.enabled(),
        user.expire(),
        user.firstName(),
        user.lastName(),
        user.email(),
        user.comment(),
        user.keysMarker().orElse(""));
  }

  private UserDetails read(Call call) {
    UserFile file = users.file();
    UserId id = AccessParameters.user(call);

    Map<String, TokenMethods.TokenSettings> tokens = new LinkedHashMap<>();
    TokenMethods.rows(file, id).forEach(token -> tokens.put(token.tokenid(), token.settings()));
    return new UserDetails(settings(file.requireUser(id)), List.copyOf(file.groupsOf(id)), tokens);
  }

  private static UserEntry.User changed(Call call, UserEntry.User user) {
    return new UserEntry.User(
        user.id(),
        call.flag("enable", user.enabled()),
        call.optional("expire").map(Long::parseLong).orElse(user.expire()),
        call.optional("firstname").orElse(user.firstName()),
        call.optional("lastname").orElse(user.lastName()),
        call.optional("email").orElse(user.email()),
        call.optional("comment").orElse(user.comment()),
        call.optional("keys").map(Secret::of).orElse(user.keys()));
  }

  private @Nullable Object create(Call call) {
    editor.create(
        AccessParameters.user(call),
        user -> changed(call, user),
        call.list("groups"),
        call.optional("password"));
    return null;
  }

  private @Nullable Object change(Call call) {
    editor.update(
        AccessParameters.user(call),
        user -> changed(call, user),
        call.optional("groups").map(given -> call.list("groups")),
        call.flag("append", false));
    return null;
  }

  private @Nullable Object delete(Call call) {
    editor.delete(AccessParameters.user(call));
    return null;
  }
}
