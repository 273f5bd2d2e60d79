package org.quorate.api.guests;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.quorate.access.pool.GuestPools;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.api.Call;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.edit.DestroyedGuests;
import org.quorate.guest.vm.Guests;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.GuestEntries;
import org.quorate.model.tree.Tree;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.storage.usage.PreallocatedDisks;

/**
 * Tells the modules {@code access}, {@code storage} and {@code guest} of a new or destroyed guest.
 */
public record GuestRegistrations(Tree tree, FileLock lock) {
  private static final String POOL = "pool";
  private static final String CLAIM = "claim";

  public GuestPools pools() {
    return new GuestPools(tree, lock);
  }

  PreallocatedDisks preallocatedDisks() {
    return new PreallocatedDisks(tree, lock);
  }

  /**
   * Starts a task that creates or restores the call's guest, then adds it to its pool and to HA,
   * and starts it.
   */
  public String create(
      Call call,
      String taskType,
      ConfigStore<?> configs,
      GuestStarter starter,
      HaGuestRules ha,
      TaskBody work)
      throws IOException {
    VmId vmid = call.vmid();
    FirstStart first = FirstStart.of(call);
    PoolPlacement pool =
        PoolParameters.read(call, pools(), vmid, !configs.everywhere().containsKey(vmid));
    return GuestTasks.start(
        call,
        taskType,
        log -> {
          work.run(log);
          add(configs.type(), pool, log);
          first.begin(starter, ha, vmid, log);
        });
  }

  public GuestClones.Registration ofClone(PoolPlacement placement) {
    Map<String, String> details = new HashMap<>();
    placement.pool().ifPresent(pool -> details.put(POOL, pool));
    placement.claim().ifPresent(seconds -> details.put(CLAIM, seconds.toString()));
    return new GuestClones.Registration(this::addClone, details);
  }

  /** Registers the recovery of the clones that a dead daemon has completed, but not placed. */
  public void registerRecovery(Guests guests) {
    guests
        .recovery()
        .journal()
        .register(
            GuestClones.PLACEMENT,
            (record, log) ->
                guests.clones().recover(record, this::addClone, log) == Outcome.RETRY
                    ? Outcome.RETRY
                    : guests.containers().clones().recover(record, this::addClone, log));
  }

  private void addClone(GuestType type, VmId clone, Map<String, String> details, Progress log)
      throws IOException {
    Optional<Long> claim = Optional.ofNullable(details.get(CLAIM)).map(Long::valueOf);
    add(type, new PoolPlacement(clone, Optional.ofNullable(details.get(POOL)), true, claim), log);
  }

  private void add(GuestType type, PoolPlacement placement, Progress log) throws IOException {
    pools().add(type, placement, log);
    if (placement.isNew()) {
      preallocatedDisks().forget(placement.vmid());
    }
  }

  public void remove(GuestType type, VmId vmid, boolean purge, Progress log)
      throws InterruptedException {
    GuestEntries guest = new GuestEntries(tree, lock, type, vmid, log);
    GuestPools.forget(guest);
    DestroyedGuests.forget(guest, purge);
  }
}
