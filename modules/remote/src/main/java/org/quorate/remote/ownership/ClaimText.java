package org.quorate.remote.ownership;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.quorate.model.VmId;
import org.quorate.remote.ownership.machine.ClaimState;
import org.quorate.remote.ownership.machine.Confirmation;
import org.quorate.remote.ownership.machine.Conflicts;
import org.quorate.remote.ownership.machine.Statement;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership.Role;
import org.quorate.tree.remote.RemoteName;

/** The formats of claims and statements. Each parser throws {@code InvalidInput}. */
final class ClaimText {
  private static final String IDENTITY = "identity";
  private static final String ROLE = "role";
  private static final String GENERATION = "generation";
  private static final String CHALLENGE = "challenge";
  private static final String ACKNOWLEDGED = "acknowledged";
  private static final String VMID = "vmid";

  /** A claim that has no confirmation, and no challenge yet. */
  static final Confirmation UNCONFIRMED = Confirmation.pending("");

  private ClaimText() {}

  /** The part of a claim that a backup may contain. */
  static String claim(StoredClaim claim) {
    ClaimState state = claim.state();
    return with(key(claim).with("remote", claim.remote()), state.conflicts())
        .withUnlessZero("since", state.ownedSinceMs())
        .withFlag("ending", claim.ending())
        .withFlag("migration", claim.migration())
        .withFlag("incomplete", claim.incomplete())
        .line();
  }

  static StoredClaim claim(String line) {
    Fields fields = Fields.parse(line.strip());
    return new StoredClaim(
        new GuestIdentity(fields.text(IDENTITY)),
        new RemoteName(fields.text("remote")),
        VmId.parse(fields.text(VMID)),
        new ClaimState(
            fields.word(ROLE, Role.class),
            fields.number(GENERATION),
            UNCONFIRMED,
            fields.numberOrZero("since"),
            0,
            0,
            conflicts(fields)),
        fields.has("ending"),
        fields.has("migration"),
        fields.has("incomplete"));
  }

  /** The rest. It names the version of the claim that it is about. */
  static String confirmation(StoredClaim claim) {
    Confirmation confirmation = claim.state().confirmation();
    return key(claim)
        .with("status", confirmation.status())
        .with(CHALLENGE, confirmation.challenge())
        .with(ACKNOWLEDGED, confirmation.acknowledged())
        .withFlag("ownerless", confirmation.ownerless())
        .withUnlessZero("ran", claim.state().ranAtMs())
        .withUnlessZero("ran-generation", claim.state().ranGeneration())
        .line();
  }

  /** The claim with that line's confirmation, unless the line is about another version of it. */
  static StoredClaim confirmed(StoredClaim claim, String line) {
    Fields fields = Fields.parse(line);
    ClaimState state = claim.state();
    Confirmation confirmation =
        line.startsWith(key(claim).values() + ",")
            ? new Confirmation(
                fields.word("status", Confirmation.Status.class),
                fields.challenge(CHALLENGE),
                fields.challenge(ACKNOWLEDGED),
                fields.has("ownerless"))
            : UNCONFIRMED;
    return claim.with(
        new ClaimState(
            state.role(),
            state.generation(),
            confirmation,
            state.ownedSinceMs(),
            fields.numberOrZero("ran"),
            fields.numberOrZero("ran-generation"),
            state.conflicts()));
  }

  /** The identity that a line begins with, which is not validated. */
  static String identityOf(String line) {
    return line.split(",", 2)[0];
  }

  static String statements(Map<GuestIdentity, Statement> statements) {
    StringBuilder text = new StringBuilder();
    statements.forEach((identity, statement) -> {
      Fields fields =
          Fields.NONE
              .with(IDENTITY, identity)
              .with(ROLE, statement.role())
              .with(GENERATION, statement.generation())
              .with(CHALLENGE, statement.challenge())
              .with(ACKNOWLEDGED, statement.acknowledged())
              .withFlag("ended", statement.ended());
      if (statement.ownedForMs().isPresent()) {
        fields = fields.with("age", statement.ownedForMs().getAsLong());
      }
      text.append(with(fields, statement.conflicts()).line());
    });
    return text.toString();
  }

  static Map<GuestIdentity, Statement> statements(String text) {
    Map<GuestIdentity, Statement> statements = new LinkedHashMap<>();
    for (String line : text.lines().toList()) {
      Fields fields = Fields.parse(line);
      statements.put(
          new GuestIdentity(fields.text(IDENTITY)),
          new Statement(
              fields.word(ROLE, Role.class),
              Generations.checked(fields.number(GENERATION)),
              fields.challenge(CHALLENGE),
              fields.challenge(ACKNOWLEDGED),
              fields.has("age") ? OptionalLong.of(fields.number("age")) : OptionalLong.empty(),
              new Conflicts(
                  Generations.checked(conflicts(fields).reported()),
                  Generations.checked(conflicts(fields).resolved())),
              fields.has("ended")));
    }
    return statements;
  }

  private static Fields key(StoredClaim claim) {
    return Fields.NONE
        .with(IDENTITY, claim.identity())
        .with(VMID, claim.vmid())
        .with(ROLE, claim.state().role())
        .with(GENERATION, claim.state().generation());
  }

  private static Fields with(Fields fields, Conflicts conflicts) {
    return fields
        .withUnlessZero("conflicts", conflicts.reported())
        .withUnlessZero("resolved", conflicts.resolved());
  }

  private static Conflicts conflicts(Fields fields) {
    return new Conflicts(fields.numberOrZero("conflicts"), fields.numberOrZero("resolved"));
  }
}
