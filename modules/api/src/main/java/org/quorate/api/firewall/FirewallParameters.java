package org.quorate.api.firewall;

import java.util.Optional;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.firewall.lockout.ClientConnection;

/** The parameters that several methods of the firewall have. */
final class FirewallParameters {
  static final String FORCE = "force";
  static final Type NAME = Type.text(128);
  static final Type LINE = Type.text(4096);

  private FirewallParameters() {}

  static Parameters.Builder withDigest() {
    return Parameters.builder()
        .optional(
            "digest", Type.text(64), "Refuse the change unless the list still has this digest");
  }

  static Parameters.Builder commented(Parameters.Builder parameters) {
    return parameters.optional("comment", LINE, "A comment of one line");
  }

  static Parameters.Builder forcible(Parameters.Builder parameters, String override) {
    return parameters.optional(
        override, Type.BOOLEAN, "Proceed even if the firewall will block your own connection");
  }

  /** The connection that the call must not cut off. */
  static Optional<ClientConnection> guarded(Call call, String override) {
    return call.flag(override, false) ? Optional.empty() : call.connection();
  }

  /** Many clients send an empty value for none. */
  static Optional<String> given(Call call, String name) {
    return call.optional(name).filter(value -> !value.isBlank());
  }

  static String comment(Call call) {
    return call.optional("comment").orElse("");
  }
}
