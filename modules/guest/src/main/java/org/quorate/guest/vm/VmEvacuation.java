package org.quorate.guest.vm;

import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.guest.MigrationVerdict;
import org.quorate.guest.TargetChoice;
import org.quorate.guest.bulk.action.EvacuationDriver;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.TargetStorages;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/** Evacuates VMs: running ones migrate live, stopped ones offline. */
public final class VmEvacuation implements EvacuationDriver {
  private final Guests guests;
  private final Supplier<String> datacenter;

  /**
   * @param datacenter the text of datacenter.cfg
   */
  public VmEvacuation(Guests guests, Supplier<String> datacenter) {
    this.guests = guests;
    this.datacenter = datacenter;
  }

  @Override
  public Collection<NodeName> targets() throws IOException {
    return guests.migrationConditions().others();
  }

  @Override
  public NodeName awaitAny(Collection<NodeName> targets, TargetChoice choice, Progress progress)
      throws IOException, InterruptedException {
    return guests.migrationConditions().startup().awaitAny(targets, choice, progress);
  }

  @Override
  public Candidate candidate(VmId vmid, boolean withLocalDisks) throws IOException {
    VmConfig config = guests.config(vmid);
    boolean running = guests.driver().running(vmid);
    MigrationPreconditions conditions = guests.migrationConditions();
    MigrationOptions defaults =
        MigrationOptions.of(-1, Optional.empty(), config.values(), datacenter.get());
    return new Candidate() {
      @Override
      public MigrationVerdict forecast(NodeName target) throws IOException {
        MigrationOptions options = withLocalDisks ? defaults.withLocalDisks() : defaults;
        return conditions.forecast(vmid, config, target, running, options);
      }

      @Override
      public void migrate(NodeName target, Progress progress)
          throws IOException, InterruptedException {
        MigrationOptions options =
            withLocalDisks && conditions.needsCopies(vmid, config, target, TargetStorages.SAME)
                ? defaults.withLocalDisks()
                : defaults;
        if (running) {
          conditions.check(vmid, target, false, options);
          guests.liveMigration().migrate(vmid, target, options, false, progress);
        } else {
          guests.driver().migrateOffline(vmid, target, options, false, progress);
        }
      }
    };
  }
}
