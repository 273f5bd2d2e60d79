package org.quorate.remote.ownership;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.Remotes;

/** What a cluster that has booted does with its guests if their remote does not answer. */
public final class UnreachablePolicy {
  public static final String OPTION = "if-unreachable";
  public static final String START = "start";
  public static final String WAIT = "wait";

  /** In seconds. */
  public static final String DELAY_OPTION = "unreachable-delay";

  /** Routers and VPN gateways boot after the same power failure. */
  public static final Duration DELAY = Duration.ofMinutes(5);

  private UnreachablePolicy() {}

  public static Duration parseDelay(String seconds) {
    if (!seconds.matches("[0-9]{1,9}")) {
      throw new InvalidInput(
          Message.of(
              "ownership.invalid-delay",
              "'{value}' is not a valid delay: use a whole number of seconds",
              Quoted.of(seconds)));
    }
    return Duration.ofSeconds(Long.parseLong(seconds));
  }

  /**
   * How long a guest waits; empty for no limit, which an invalid option means too. A delay that was
   * set is a choice of {@link #START}.
   *
   * @param migration whether the claim is a migration's, so that the remote has no replica that it
   *     could have failed over to
   */
  static Optional<Duration> delay(Remotes remotes, RemoteName remote, boolean migration)
      throws IOException {
    try {
      Optional<String> chosen = remotes.option(remote, DELAY_OPTION);
      String fallback = migration || chosen.isPresent() ? START : WAIT;
      if (!remotes.option(remote, OPTION).orElse(fallback).equals(START)) {
        return Optional.empty();
      }
      return Optional.of(chosen.map(UnreachablePolicy::parseDelay).orElse(DELAY));
    } catch (InvalidInput invalid) {
      return Optional.empty();
    } catch (Refused unknown) {
      return migration && !remotes.names().contains(remote) ? Optional.of(DELAY) : Optional.empty();
    }
  }
}
