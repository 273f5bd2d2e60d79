package org.quorate.remote.ownership;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.quorate.model.Refused;
import org.quorate.remote.ownership.machine.ClaimInput;
import org.quorate.remote.ownership.machine.Confirmation;
import org.quorate.remote.ownership.machine.Statement;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.Remotes;
import tools.jackson.databind.JsonNode;

/**
 * Both ends of the exchange of statements. Each side learns from it, so it is enough if one of the
 * clusters has a token for the other.
 */
public final class ClaimExchange {
  public static final String PATH = "/cluster/remote-peer/claims";
  public static final String CLAIMS = "claims";

  /** Of one request; {@link #CLAIMS_MAX} statements of at most 200 characters fit. */
  public static final int TEXT_MAX = 100_000;

  private static final int CLAIMS_MAX = 500;
  private static final Duration LIMIT = Duration.ofSeconds(20);

  /** The first carries this side's challenges, and the second the answers to the other's. */
  private static final int ROUNDS = 2;

  /**
   * A guest is in neither part if this cluster cannot tell.
   *
   * @param claims one statement per line
   * @param absent the guests of which this cluster knows nothing
   */
  public record ClaimAnswer(String claims, List<String> absent) {}

  private final ClaimStore store;
  private final ClusterBoot boot;
  private final Remotes remotes;
  private final InstantSource clock;

  public ClaimExchange(ClaimStore store, ClusterBoot boot, Remotes remotes, InstantSource clock) {
    this.store = store;
    this.boot = boot;
    this.remotes = remotes;
    this.clock = clock;
  }

  /** Takes another cluster's statements, and answers with this one's about the same guests. */
  public ClaimAnswer answer(RemoteName from, String text) throws IOException {
    Map<GuestIdentity, Statement> theirs = ClaimText.statements(text);
    boot.requireWitness();
    return store.edit(table -> {
      long now = clock.millis();
      Map<GuestIdentity, Statement> ours = new LinkedHashMap<>();
      List<String> absent = new ArrayList<>();
      theirs.forEach((identity, statement) -> {
        Optional<StoredClaim> live = table.of(identity);
        Optional<StoredClaim> known = live.or(() -> table.ended(identity));
        if (known.isEmpty() && table.unreadable().isEmpty()) {
          absent.add(identity.value());
        } else if (known.isPresent() && known.get().remote().equals(from)) {
          StoredClaim before = live.isPresent() ? challenged(known.get()) : known.get();
          StoredClaim next = heard(before, statement, now);
          if (live.isPresent()) {
            table.put(next);
          } else if (!next.equals(before)) {
            table.remember(next);
          }
          ours.put(identity, statement(next, live.isEmpty(), now));
        }
      });
      return new ClaimAnswer(ClaimText.statements(ours), absent);
    });
  }

  /**
   * Exchanges the selected claims of a remote.
   *
   * @throws Refused if the remote rejects the call, or this cluster has no token for it
   */
  void ask(RemoteName remote, Predicate<StoredClaim> selected)
      throws IOException, InterruptedException {
    boot.requireWitness();
    List<StoredClaim> claims =
        store.edit(table ->
            table.of(remote).stream()
                .filter(selected)
                .map(claim -> table.put(challenged(claim)))
                .toList());
    for (int round = 0; round < ROUNDS; round++) {
      List<StoredClaim> again = new ArrayList<>();
      for (List<StoredClaim> part :
          claims.stream().gather(Gatherers.windowFixed(CLAIMS_MAX)).toList()) {
        again.addAll(send(remote, part));
      }
      claims = again;
    }
  }

  /** Returns the claims that the answer has changed. */
  private List<StoredClaim> send(RemoteName remote, List<StoredClaim> claims)
      throws IOException, InterruptedException {
    Map<GuestIdentity, Statement> sent = new LinkedHashMap<>();
    claims.forEach(claim -> sent.put(claim.identity(), statement(claim, false, clock.millis())));
    JsonNode answer =
        remotes.api(remote).call("POST", PATH, Map.of(CLAIMS, ClaimText.statements(sent)), LIMIT);
    Map<GuestIdentity, Statement> theirs = ClaimText.statements(answer.path(CLAIMS).asString(""));
    List<String> absent = answer.path("absent").valueStream().map(id -> id.asString("")).toList();
    return store.edit(table -> {
      List<StoredClaim> changed = new ArrayList<>();
      for (StoredClaim claim : table.of(remote)) {
        Statement ours = sent.get(claim.identity());
        Statement statement = theirs.get(claim.identity());
        if (ours != null && statement != null) {
          StoredClaim next = table.put(heard(claim, statement, clock.millis()));
          if (!next.equals(claim)) {
            changed.add(next);
          }
        } else if (ours != null && absent.contains(claim.identity().value())) {
          table.put(Steps.after(claim, new ClaimInput.Absent(ours.challenge()), 0));
        }
      }
      return changed;
    });
  }

  /** A claim whose confirmation is lost has been restored, which counts as a boot. */
  private static StoredClaim challenged(StoredClaim claim) {
    Confirmation.Status status = claim.state().status();
    if (status == Confirmation.Status.CONFIRMED || claim.state().isAsking()) {
      return claim;
    }
    StoredClaim booted = ClusterBoot.booted(claim);
    return status == Confirmation.Status.ASSUMED
        ? Steps.after(booted, new ClaimInput.Assume(), 0)
        : booted;
  }

  private static StoredClaim heard(StoredClaim claim, Statement theirs, long nowMs) {
    return Steps.after(claim, new ClaimInput.Heard(theirs, Steps.challenge()), nowMs);
  }

  private static Statement statement(StoredClaim claim, boolean ended, long nowMs) {
    return claim.state().statement(nowMs, ended);
  }
}
