package org.quorate.api.guests;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.access.pool.GuestPools;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.api.Call;
import org.quorate.container.clone.ContainerClones;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.health.protection.RecoveryTargets;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.remote.ownership.ClaimStore;
import org.quorate.storage.BackupName;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.tree.FileLock;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.GuestEntries;
import org.quorate.tree.Tree;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.vm.clone.Clones;
import org.quorate.vm.edit.DestroyedGuests;

/**
 * Tells the modules {@code access}, {@code storage} and {@code guest} of a new or destroyed guest.
 */
public record GuestRegistrations(Tree tree, FileLock lock) {
  private static final Pattern CREATED = Pattern.compile("\\bctime=([0-9]{1,12})\\b");
  private static final String POOL = "pool";
  private static final String CLAIM = "claim";
  private static final String NEW = "new";
  private static final String CREATOR = "creator";

  /** The time of the backup that is restored under its own VMID. */
  private static final String RESTORED = "restored";

  /** For a backup of another name, with the mark of the guest that it replaces, if there is one. */
  private static final String ARRIVES = "arrives";

  /** Creates or restores a guest. */
  @FunctionalInterface
  public interface Creation {
    void run(GuestPlacement placement, Progress log) throws IOException, InterruptedException;
  }

  public GuestPools pools() {
    return new GuestPools(tree, lock);
  }

  public GuestIdentities identities() {
    return new GuestIdentities(tree.root());
  }

  private PreallocatedDisks preallocatedDisks() {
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
      Creation work)
      throws IOException {
    VmId vmid = call.vmid();
    FirstStart first = FirstStart.of(call);
    return create(
        call,
        taskType,
        configs,
        (placement, log) -> {
          work.run(placement, log);
          first.begin(starter, ha, vmid, log);
        });
  }

  /** For work that starts the guest itself. */
  public String create(Call call, String taskType, ConfigStore<?> configs, Creation work)
      throws IOException {
    VmId vmid = call.vmid();
    boolean isNew = !configs.everywhere().containsKey(vmid);
    PoolPlacement pool = PoolParameters.read(call, pools(), vmid, isNew);
    if (isNew) {
      vacate(vmid);
    }
    Map<String, String> details = new HashMap<>(placement(pool, call.user()).details());
    call.optional("archive")
        .or(() -> call.optional("ostemplate"))
        .filter(name -> BackupName.parse(name).filter(one -> one.vmid().equals(vmid)).isPresent())
        .flatMap(name -> BackupName.seconds(name, ZoneId.systemDefault()))
        .ifPresent(time -> details.put(RESTORED, time.toString()));
    if (!details.containsKey(RESTORED)
        && (!isNew || call.optional("archive").isPresent() || call.flag("restore", false))) {
      details.put(ARRIVES, "of " + mark(vmid));
    }
    return GuestTasks.start(
        call, taskType, log -> work.run(new GuestPlacement(this::add, details), log));
  }

  /** Before a free ID is taken: its last guest may not have been destroyed by this release. */
  void vacate(VmId vmid) throws IOException {
    new ClaimStore(tree, lock).vacate(vmid);
    pools().vacate(vmid);
  }

  /** As {@link #placement(PoolPlacement)}, for a guest that a user creates. */
  GuestPlacement placement(PoolPlacement placement, UserId creator) {
    Map<String, String> details = new HashMap<>(placement(placement).details());
    details.put(CREATOR, creator.owner().toString());
    return new GuestPlacement(this::add, details);
  }

  public GuestPlacement placement(PoolPlacement placement) {
    Map<String, String> details = new HashMap<>();
    placement.pool().ifPresent(pool -> details.put(POOL, pool));
    placement.claim().ifPresent(seconds -> details.put(CLAIM, seconds.toString()));
    if (placement.isNew()) {
      details.put(NEW, "1");
    }
    return new GuestPlacement(this::add, details);
  }

  /** Registers the recovery of the guests that a dead daemon has completed, but not placed. */
  public void registerRecovery(Journal journal, Clones vms, ContainerClones containers) {
    journal.register(
        GuestPlacement.KIND,
        (record, log) ->
            vms.recover(record, this::add, log) == Outcome.RETRY
                ? Outcome.RETRY
                : containers.recover(record, this::add, log));
  }

  private void add(GuestType type, VmId vmid, Map<String, String> details, Progress log)
      throws IOException {
    Optional<Long> claim = Optional.ofNullable(details.get(CLAIM)).map(Long::valueOf);
    PoolPlacement placement =
        new PoolPlacement(
            vmid, Optional.ofNullable(details.get(POOL)), details.containsKey(NEW), claim);
    if (details.containsKey(RESTORED)) {
      long made = Long.parseLong(details.get(RESTORED));
      identities().changeFormer(vmid, former -> former.restored(made, !placement.isNew(), now()));
    }
    if (details.containsKey(ARRIVES)) {
      recognize(
          vmid,
          Optional.of(details.get(ARRIVES).replaceFirst("of ?", ""))
              .filter(_ -> !placement.isNew()));
    }
    pools().add(type, placement, log);
    if (placement.isNew() && details.containsKey(CREATOR)) {
      preallocatedDisks().adopt(vmid, UserId.parse(details.get(CREATOR)));
    } else if (placement.isNew()) {
      preallocatedDisks().forget(vmid);
    }
  }

  /** A guest that returns from another cluster has its earlier backups again. */
  public void recognize(VmId vmid) throws IOException {
    recognize(vmid, Optional.empty());
  }

  private void recognize(VmId vmid, Optional<String> replaced) throws IOException {
    String mark = mark(vmid);
    identities().changeFormer(vmid, former -> former.arrived(mark, replaced, now()));
  }

  private String mark(VmId vmid) throws IOException {
    return tree.guests().all().stream()
        .filter(guest -> guest.id().equals(vmid))
        .map(guest -> FormerGuests.mark(guest.config()))
        .findFirst()
        .orElse("");
  }

  private static long now() {
    return Instant.now().getEpochSecond();
  }

  /** 0 for a container, whose configuration has no creation time. */
  private long created(VmId vmid) throws IOException {
    return tree.guests().all().stream()
        .filter(guest -> guest.id().equals(vmid))
        .flatMap(guest -> CREATED.matcher(guest.config().get("meta", "")).results())
        .mapToLong(time -> Long.parseLong(time.group(1)))
        .findFirst()
        .orElse(0);
  }

  /** Removes a destroyed guest from the cluster's files. After a failure, it must be repeated. */
  public void remove(GuestType type, VmId vmid, boolean purge, Progress log)
      throws IOException, InterruptedException {
    GuestEntries guest = new GuestEntries(tree, lock, type, vmid, log);
    guest.removeFrom(RecoveryTargets.FILE, RecoveryTargets::withoutGuest);
    DestroyedGuests.forget(guest, purge);
    new ClaimStore(tree, lock).vacate(vmid);
    GuestPools.forget(guest);
    long created = created(vmid);
    String mark = mark(vmid);
    identities().changeFormer(vmid, former -> former.ended(created, now(), mark));
  }
}
