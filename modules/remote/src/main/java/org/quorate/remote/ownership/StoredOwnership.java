package org.quorate.remote.ownership;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.remote.ownership.machine.ClaimInput;
import org.quorate.remote.ownership.machine.ClaimState;
import org.quorate.remote.ownership.machine.Confirmation;
import org.quorate.tree.TextDigest;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.RemoteName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of handovers and failovers, on the claims in {@code /etc/pve}. */
public final class StoredOwnership implements GuestOwnership {
  private static final Logger LOG = LoggerFactory.getLogger(StoredOwnership.class);

  private final ClaimStore store;
  private final ClusterBoot boot;
  private final ClaimExchange exchange;
  private final ThisCluster cluster;
  private final InstantSource clock;

  /** See {@link #forMigrations}. */
  private final boolean migration;

  public StoredOwnership(
      ClaimStore store,
      ClusterBoot boot,
      ClaimExchange exchange,
      ThisCluster cluster,
      InstantSource clock) {
    this(store, boot, exchange, cluster, clock, false);
  }

  private StoredOwnership(
      ClaimStore store,
      ClusterBoot boot,
      ClaimExchange exchange,
      ThisCluster cluster,
      InstantSource clock,
      boolean migration) {
    this.migration = migration;
    this.store = store;
    this.boot = boot;
    this.exchange = exchange;
    this.cluster = cluster;
    this.clock = clock;
  }

  /** The same steps for migrations, whose claims are {@link StoredClaim#migration marked}. */
  public GuestOwnership forMigrations() {
    return new StoredOwnership(store, boot, exchange, cluster, clock, true);
  }

  @Override
  public List<Claim> claims() throws IOException {
    return store.read().live().values().stream().map(StoredClaim::claim).toList();
  }

  @Override
  public Optional<Claim> of(VmId guest) throws IOException {
    return store.read(guest).map(StoredClaim::claim);
  }

  @Override
  public Optional<Claim> of(GuestIdentity guest) throws IOException {
    return store.read().of(guest).map(StoredClaim::claim);
  }

  @Override
  public Optional<Claim> last(GuestIdentity guest) throws IOException {
    ClaimTable table = store.read();
    return table.of(guest).or(() -> table.ended(guest)).map(StoredClaim::claim);
  }

  @Override
  public void exchange(Claim claim) throws IOException, InterruptedException {
    exchange.ask(claim.remote(), other -> other.identity().equals(claim.identity()));
  }

  @Override
  public Claim own(VmId guest, GuestIdentity identity, RemoteName remote) throws IOException {
    return change(table -> {
      table
          .of(guest)
          .filter(claim -> claim.migration() && !migration)
          .ifPresent(claim -> endAbortedMigration(table, claim));
      Optional<StoredClaim> present = table.of(guest);
      if (present.isEmpty()) {
        GuestIdentity usable = usable(table, identity);
        // The other cluster may remember the generation at which an earlier claim ended.
        long generation = table.ended(usable).map(old -> old.state().generation()).orElse(1L);
        return first(table, usable, remote, guest, ClaimState.first(Role.OWNER, generation));
      }
      requireRemote(present.get(), remote);
      if (present.get().state().role() != Role.OWNER) {
        throw new Refused(ClaimMessages.role(present.get()));
      }
      return present.get().withEnding(false);
    });
  }

  /**
   * The node that would end this claim may stay down for long. Nothing depends on the claim if the
   * other cluster has never had the guest.
   */
  private static void endAbortedMigration(ClaimTable table, StoredClaim claim) {
    if (!claim.state().mayStart() || claim.state().ownedSinceMs() != 0) {
      throw new Refused(
          Message.of(
              "ownership.migrating",
              "the migration of guest {vmid} between this cluster and remote '{remote}' has not ended: see 'quorate operations' on both. If its other node is permanently gone, and the guest does not run there, run 'quorate remote forget {vmid}'",
              claim.vmid(),
              claim.remote()));
    }
    table.end(claim);
  }

  /**
   * A copy whose claim has ended while the other cluster owned the guest is a new guest: under the
   * old identity it would contest that owner. Nor is a migration's identity used again, because its
   * recovery ends that claim. The successor is derived, so that it survives the end of its claim.
   */
  private static GuestIdentity usable(ClaimTable table, GuestIdentity wanted) {
    GuestIdentity identity = wanted;
    while (table.ended(identity).filter(StoredOwnership::isFinal).isPresent()) {
      String old = identity.value();
      identity = new GuestIdentity(TextDigest.of(old).substring(0, old.length()));
    }
    return identity;
  }

  private static boolean isFinal(StoredClaim ended) {
    return ended.migration()
        || ended.state().role() != Role.OWNER
        || ended.state().status() == Confirmation.Status.CONTESTED;
  }

  @Override
  public Claim expect(GuestIdentity guest, VmId here, RemoteName from, long generation)
      throws IOException {
    ClaimInput input = new ClaimInput.Expect(Generations.checked(generation));
    return change(table -> {
      Optional<StoredClaim> present = table.of(guest);
      if (present.isPresent()) {
        requireRemote(present.get(), from);
        return Steps.after(present.get(), input, clock.millis()).withEnding(false);
      }
      long known =
          table
              .ended(guest)
              .filter(old -> old.remote().equals(from))
              .map(old -> old.state().generation())
              .orElse(0L);
      StoredClaim claim = first(table, guest, from, here, ClaimState.first(Role.STANDBY, known));
      return Steps.after(claim, input, clock.millis());
    });
  }

  @Override
  public Claim release(GuestIdentity guest) throws IOException {
    return step(guest, new ClaimInput.Release());
  }

  @Override
  public Claim accept(GuestIdentity guest, RemoteName from, long generation) throws IOException {
    ClaimInput input = new ClaimInput.Accept(Generations.checked(generation));
    return change(table -> {
      StoredClaim claim = require(table, guest);
      requireRemote(claim, from);
      return Steps.after(claim, input, clock.millis());
    });
  }

  @Override
  public Outcome settle(GuestIdentity guest) throws IOException, InterruptedException {
    Optional<Claim> claim = of(guest);
    if (claim.isPresent() && claim.get().role() == Role.RELEASED) {
      step(guest, new ClaimInput.Settle(Steps.challenge()));
      askAbout(claim.get());
    }
    return switch (last(guest).orElseThrow(() -> unknown(guest)).role()) {
      case OWNER -> Outcome.HERE;
      case STANDBY, SUPERSEDED -> Outcome.THERE;
      case RELEASED -> Outcome.UNKNOWN;
    };
  }

  @Override
  public Claim takeOver(GuestIdentity guest) throws IOException {
    return step(guest, new ClaimInput.TakeOver());
  }

  @Override
  public Claim standBy(GuestIdentity guest) throws IOException {
    Optional<StoredClaim> superseded =
        store.read().of(guest).filter(claim -> claim.state().role() == Role.SUPERSEDED);
    if (superseded.isPresent() && superseded.get().state().ranAtMs() > 0) {
      try { // whether both ran can be told only until the guest returns
        askAbout(superseded.get().claim());
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        throw new IOException("the exchange of claims was interrupted", stopped);
      }
    }
    return change(table -> {
      StoredClaim claim = require(table, guest);
      if (claim.state().role() == Role.SUPERSEDED) {
        requireStopped(cluster, claim);
      }
      return Steps.after(claim, new ClaimInput.StandBy(), clock.millis());
    });
  }

  @Override
  public void forget(GuestIdentity guest) throws IOException {
    if (of(guest).isEmpty()) {
      return;
    }
    boot.requireWitness();
    store.edit(table -> {
      Optional<StoredClaim> claim = table.of(guest);
      if (claim.isPresent()) {
        endWhenHarmless(table, claim.get(), cluster);
      }
      return true;
    });
  }

  /** A claim stays while it alone keeps a guest from starting. */
  static void endWhenHarmless(ClaimTable table, StoredClaim claim, ThisCluster cluster)
      throws IOException {
    if (claim.state().mayStart()
        || !cluster.exists(claim.vmid())
        || (claim.state().role() == Role.STANDBY && cluster.isLockedByMigration(claim.vmid()))) {
      table.end(claim);
    } else {
      table.put(claim.withEnding(true));
    }
  }

  static void requireStopped(ThisCluster cluster, StoredClaim claim) {
    if (cluster.hasProcess(claim.vmid())) {
      throw new Refused(
          Message.of(
              "ownership.still-running",
              "guest {vmid} still runs in the cluster that is to give it up: stop it there first",
              claim.vmid()));
    }
  }

  private void askAbout(Claim claim) throws InterruptedException {
    try {
      exchange(claim);
    } catch (IOException | Refused | InvalidInput unanswered) {
      LOG.info(
          "cannot ask remote {} about guest {}: {}",
          claim.remote(),
          claim.vmid(),
          ErrorText.describe(unanswered));
    }
  }

  private Claim step(GuestIdentity guest, ClaimInput input) throws IOException {
    return change(table -> Steps.after(require(table, guest), input, clock.millis()));
  }

  private Claim change(ClaimStore.Edit<StoredClaim> next) throws IOException {
    boot.requireWitness();
    return store.edit(table -> table.put(next.apply(table))).claim();
  }

  private StoredClaim first(
      ClaimTable table, GuestIdentity identity, RemoteName remote, VmId vmid, ClaimState state) {
    Message unreadable = table.unreadable().get(vmid);
    if (unreadable != null) {
      throw new Refused(unreadable);
    }
    Optional<StoredClaim> other = table.of(vmid).or(() -> table.of(identity));
    if (other.isPresent()) {
      throw new Refused(
          Message.of(
              "ownership.taken",
              "VMID {vmid} or the guest's identity already has a claim for another guest: see 'quorate remote guests', and choose another VMID",
              vmid));
    }
    List<NodeName> old = cluster.withoutGate();
    if (!old.isEmpty()) {
      throw new Refused(
          Message.of(
              "ownership.old-nodes",
              "cannot share guest {vmid} with another cluster: {nodes} would start it regardless of its owner. Update {nodes|this node|these nodes} from Quorate 0.3.0 or Proxmox VE first",
              vmid,
              old));
    }
    return new StoredClaim(
        identity, remote, vmid, state, false, migration, migration && state.role() == Role.STANDBY);
  }

  private static StoredClaim require(ClaimTable table, GuestIdentity guest) {
    return table.of(guest).orElseThrow(() -> unknown(guest));
  }

  private static Refused unknown(GuestIdentity guest) {
    return new Refused(
        Message.of(
            "ownership.unknown-identity",
            "no claim is known for the guest with identity {identity}: see 'quorate remote guests'",
            guest));
  }

  private static void requireRemote(StoredClaim claim, RemoteName remote) {
    if (!claim.remote().equals(remote)) {
      throw new Refused(
          Message.of(
              "ownership.other-remote",
              "the guest is already shared with another cluster than '{remote}', and can be shared with only one: see 'quorate remote guests'",
              remote));
    }
  }
}
