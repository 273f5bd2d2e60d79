package org.quorate.access.token;

import java.util.function.UnaryOperator;
import org.quorate.access.store.AccessStore;
import org.quorate.access.store.SecretFile;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/** Creates, changes and deletes API tokens. */
public final class TokenEditor {

  private final AccessStore users;
  private final ApiTokens tokens;

  public TokenEditor(AccessStore users, ApiTokens tokens) {
    this.users = users;
    this.tokens = tokens;
  }

  /** A new token with its secret, which cannot be read again. */
  public record Created(UserEntry.Token token, Secret secret) {}

  /** The token; refuses an unknown user or name. */
  public UserEntry.Token get(UserId owner, String name) {
    return token(users.file(), owner, name);
  }

  /**
   * Creates a token, by default with privilege separation and without expiry.
   *
   * @param caller root@pam is not limited in the number and size of tokens
   */
  public Created create(
      UserId owner, String name, UnaryOperator<UserEntry.Token> properties, UserId caller) {
    UserId id = id(owner, name);
    UserEntry.Token fresh = properties.apply(new UserEntry.Token(id, 0, true, ""));
    users.requireRoom(SecretFile.TOKENS);
    users.requireRoom(SecretFile.TOKEN_HASHES);
    users.edit(file -> {
      file.requireUser(owner);
      if (file.token(id).isPresent()) {
        throw new Refused(
            Message.of(
                "access.token-exists",
                "token '{token}' of {user} already exists",
                id.token(),
                owner));
      }
      return TokenLimits.with(file, fresh, caller);
    });
    return new Created(fresh, regenerate(id));
  }

  /** Changes a token under the same limits as {@link #create}, and returns it. */
  public UserEntry.Token update(
      UserId owner, String name, UnaryOperator<UserEntry.Token> properties, UserId caller) {
    users.edit(file -> TokenLimits.with(file, properties.apply(token(file, owner, name)), caller));
    return get(owner, name);
  }

  /** Replaces the secret of a token. */
  public Secret regenerate(UserId token) {
    return Secret.of(tokens.renew(token));
  }

  /** Deletes a token with its permissions and its secret. */
  public void delete(UserId owner, String name) {
    users.edit(file -> {
      UserEntry.Token token = token(file, owner, name);
      return file.without(token).withoutHolder(token.id().toString());
    });
    users.forgetToken(id(owner, name));
  }

  private static UserEntry.Token token(UserFile file, UserId owner, String name) {
    UserId id = id(file.requireUser(owner).id(), name);
    return file.token(id).orElseThrow(() -> ObjectKind.TOKEN.missing(id));
  }

  private static UserId id(UserId owner, String name) {
    if (name.length() > UserId.TOKEN_MAX || !name.matches("[A-Za-z][A-Za-z0-9._-]+")) {
      throw Refused.parameter(
          "tokenid",
          Message.of(
              "access.token-name",
              "a token name must have 2 to {max} characters: letters, digits and . _ -",
              UserId.TOKEN_MAX));
    }
    return owner.withToken(name);
  }
}
