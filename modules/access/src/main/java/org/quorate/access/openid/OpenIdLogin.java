package org.quorate.access.openid;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.quorate.access.login.LoginLog;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import tools.jackson.databind.JsonNode;

/** The authorization code flow of OpenID Connect, and the users and groups that it creates. */
public final class OpenIdLogin {

  /** Users choose their names at the provider, and they are copied into the shared user.cfg. */
  private static final int MAX_CLAIM_LENGTH = 256;

  private final ProviderClient provider = new ProviderClient();

  private final RealmFile realms;
  private final AccessStore users;
  private final Sessions sessions;
  private final LoginLog log;

  public OpenIdLogin(RealmFile realms, AccessStore users, Sessions sessions, LoginLog log) {
    this.realms = realms;
    this.users = users;
    this.sessions = sessions;
    this.log = log;
  }

  /** The URL at which a user of the realm logs in. */
  public String authorizationUrl(String name, String redirectUrl) {
    OpenIdRealm realm = realm(name);
    LoginState state = LoginState.begin(realm.name(), sessions.now(), sessions::signed);
    return provider.loginAddress(
        realm,
        redirectUrl,
        state.text(),
        state.nonce(sessions::signed),
        state.verifier(sessions::signed));
  }

  /**
   * Authenticates a user who returns from the provider.
   *
   * @param client the user's address
   * @throws Refused when it fails; only the log has the reason
   */
  public UserId authenticate(String code, String signedState, String redirectUrl, String client) {
    LoginState state =
        LoginState.read(signedState, sessions.now(), sessions::signed)
            .orElseThrow(
                () -> refused(client, "unknown", "the login state is invalid or has expired"));
    JsonNode claims;
    try {
      claims =
          provider.claims(
              realm(state.realm()),
              code,
              redirectUrl,
              state.nonce(sessions::signed),
              state.verifier(sessions::signed));
    } catch (Refused failed) {
      throw refused(client, "unknown@" + state.realm(), ErrorText.describe(failed).strip());
    }
    OpenIdRealm realm = realm(state.realm());
    String name = claims.path(realm.usernameClaim()).asString("");
    UserId user;
    try {
      user = new UserId(name, realm.name());
      if (!user.fitsInList()) {
        throw new InvalidInput(
            Message.of("access.openid-name-comma", "a user name must not contain a comma"));
      }
    } catch (InvalidInput malformed) {
      throw refused(
          client,
          name + "@" + realm.name(),
          "claim '" + realm.usernameClaim() + "' is not a valid user name");
    }
    boolean isNew = users.file().user(user).isEmpty() && !users.file().isDamaged(user);
    if (isNew ? !realm.section().flag("autocreate", false) : !users.active(user)) {
      throw refused(
          client, user.toString(), "no such user, or the user is disabled or has expired");
    }
    if (realms.requiresSecondFactor(realm.name())) {
      throw refused(
          client,
          user.toString(),
          "an OpenID login cannot provide the second factor that the 'tfa' option in"
              + " domains.cfg requires");
    }
    users.edit(file -> known(file, user, realm, claims));

    return user;
  }

  private OpenIdRealm realm(String name) {
    return realms
        .realm(name)
        .filter(one -> one.type().equals(OpenIdRealm.TYPE))
        .map(OpenIdRealm::of)
        .orElseThrow(() ->
            Refused.parameter(
                "realm",
                Message.of(
                    "access.unknown-openid-realm", "OpenID realm '{realm}' does not exist", name)));
  }

  /** Only the log gets the reason, not the unauthenticated client. */
  private Refused refused(String client, String user, String why) {
    log.refused(client, user, why);

    return new Refused(
        Refused.Reason.UNAUTHENTICATED,
        Message.of("access.login-failed", "authentication failure"));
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
