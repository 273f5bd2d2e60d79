package org.quorate.api.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/**
 * The result of a login. A mere check of privileges has only the user's name.
 *
 * @param cap the privileges that the user has on any path, by area
 * @param needsSecondFactor the ticket is a challenge, and grants no access yet
 */
public record LoginAnswer(
    UserId username,
    @Nullable String ticket,
    @JsonProperty("CSRFPreventionToken") @Nullable String csrf,
    @Nullable String clustername,
    @Nullable Map<String, Map<String, Integer>> cap,
    @JsonProperty("NeedTFA") @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean needsSecondFactor) {
  static LoginAnswer verified(UserId user) {
    return new LoginAnswer(user, null, null, null, null, false);
  }

  static LoginAnswer challenge(UserId user, Secret ticket) {
    return new LoginAnswer(user, ticket.reveal(), null, null, null, true);
  }

  @Override
  public String toString() {
    return username.toString();
  }
}
