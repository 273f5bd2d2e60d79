package org.quorate.api.access;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.quorate.access.login.LoginLog;
import org.quorate.access.openid.LoginState;
import org.quorate.access.openid.OpenIdRealm;
import org.quorate.access.openid.ProviderClient;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import tools.jackson.databind.JsonNode;

/** {@code /access/openid}: logins at a provider. */
public final class OpenIdMethods implements MethodSet {
  private static final String PATH = "/access/openid";
  private static final Type ADDRESS = Type.matching("https?://[!-~&&[^#]]{1,1000}");

  /** Users choose their names at the provider, and they are copied into the shared user.cfg. */
  private static final int MAX_CLAIM_LENGTH = 256;

  private final ProviderClient provider = new ProviderClient();
  private final RealmFile realms;
  private final AccessStore users;
  private final Sessions sessions;
  private final Welcome welcome;
  private final LoginLog log;

  public OpenIdMethods(
      RealmFile realms, AccessStore users, Sessions sessions, Welcome welcome, LoginLog log) {
    this.realms = realms;
    this.users = users;
    this.sessions = sessions;
    this.welcome = welcome;
    this.log = log;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            PATH + "/auth-url",
            "Where a user of an OpenID realm logs in.",
            Parameters.builder()
                .required("realm", Type.matching("[A-Za-z][A-Za-z0-9._-]{1,31}"), "The realm")
                .required("redirect-url", ADDRESS, "Where the provider sends the user back to")
                .build(),
            Permission.world(),
            this::address),
        new Method(
            Verb.POST,
            PATH + "/login",
            "Create a ticket for a user who comes back from the provider.",
            Parameters.builder()
                .required("code", Type.text(1, 4096), "What the provider gave him")
                .required("state", Type.text(1, 1024), "The same, from the login's address")
                .required("redirect-url", ADDRESS, "The one that auth-url was asked with")
                .build(),
            Permission.world(),
            this::login));
  }

  private OpenIdRealm realm(String name) {
    return realms
        .realm(name)
        .filter(one -> one.type().equals(OpenIdRealm.TYPE))
        .map(OpenIdRealm::of)
        .orElseThrow(
            () -> ApiException.parameter("realm", "there is no OpenID realm '" + name + "'"));
  }

  private Object address(Call call) {
    OpenIdRealm realm = realm(call.string("realm"));
    LoginState state = LoginState.begin(realm.name(), sessions.now(), sessions::signed);
    return provider.loginAddress(
        realm,
        call.string("redirect-url"),
        state.text(),
        state.nonce(sessions::signed),
        state.verifier(sessions::signed));
  }

  private Object login(Call call) {
    LoginState state =
        LoginState.read(call.string("state"), sessions.now(), sessions::signed)
            .orElseThrow(() -> refused(call, "unknown", "the login took too long, or is forged"));
    JsonNode claims;
    try {
      claims =
          provider.claims(
              realm(state.realm()),
              call.string("code"),
              call.string("redirect-url"),
              state.nonce(sessions::signed),
              state.verifier(sessions::signed));
    } catch (ApiException | Refused failed) {
      throw refused(call, "unknown@" + state.realm(), String.valueOf(failed.getMessage()).strip());
    }
    OpenIdRealm realm = realm(state.realm());
    String name = claims.path(realm.usernameClaim()).asString("");
    UserId user;
    try {
      user = new UserId(name, realm.name());
      if (!user.fitsInList()) {
        throw new InvalidInput("a user's name has no comma");
      }
    } catch (InvalidInput malformed) {
      throw refused(
          call,
          name + "@" + realm.name(),
          "the claim '" + realm.usernameClaim() + "' is no user's name");
    }
    boolean isNew = users.file().user(user).isEmpty() && !users.file().isDamaged(user);
    if (isNew ? !realm.section().flag("autocreate", false) : !users.active(user)) {
      throw refused(call, user.toString(), "no such user, or disabled, or expired");
    }
    if (realms.requiresSecondFactor(realm.name())) {
      throw refused(
          call, user.toString(), "an OpenID login cannot meet the option 'tfa' of domains.cfg");
    }
    users.edit(file -> known(file, user, realm, claims));

    log.success("successful auth for user '" + user + "'");
    return welcome.reply(user);
  }

  /** Who waits at the door learns no reason; the log does. */
  private ApiException refused(Call call, String user, String why) {
    log.refused(call.client(), user, why);

    return new ApiException(401, "authentication failure");
  }

  private static UserFile known(UserFile file, UserId user, OpenIdRealm realm, JsonNode claims) {
    UserFile out = file;
    if (file.user(user).isEmpty()) {
      out =
          file.with(
              new UserEntry.User(
                  user,
                  true,
                  0,
                  text(claims, "given_name"),
                  text(claims, "family_name"),
                  text(claims, "email"),
                  "",
                  Secret.of("")));
    }
    String claim = realm.section().get("groups-claim").orElse("");
    return claim.isEmpty() ? out : grouped(out, user, realm, claims.path(claim));
  }

  private static String text(JsonNode claims, String name) {
    String text = claims.path(name).asString("").replaceAll("\\p{Cntrl}+", " ").strip();
    return text.codePointCount(0, text.length()) <= MAX_CLAIM_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_CLAIM_LENGTH));
  }

  /** The provider's group {@code ops} is {@code ops-REALM} here. */
  private static UserFile grouped(UserFile file, UserId user, OpenIdRealm realm, JsonNode claim) {
    Set<String> wanted = new LinkedHashSet<>();
    if (claim.isString()) {
      wanted.add(claim.asString() + "-" + realm.name());
    }
    claim.valueStream().forEach(one -> wanted.add(one.asString("") + "-" + realm.name()));
    UserFile out = file;
    if (realm.section().flag("groups-autocreate", false)) {
      out =
          file.changed(
              List.of(),
              wanted.stream()
                  .filter(name -> UserFile.isName(name) && file.group(name).isEmpty())
                  .map(name -> new UserEntry.Group(name, Set.of(), ""))
                  .toList());
    }

    return out.withMember(user, wanted, realm.section().flag("groups-overwrite", false));
  }
}
