package org.quorate.guest.clone;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;

/**
 * Converts guests to templates, which can be cloned but not started.
 *
 * @param <C> the configuration of the type of guest
 */
public abstract class GuestTemplates<C extends EditableConfig<C>> {
  public static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  private static final String LOCK = "lock";
  private static final String CREATE = "create";

  private final OperationKind kind;
  private final ConfigStore<C> store;
  private final Storages storages;
  private final GuestVolumes<C> guests;

  /**
   * @param kind its subject is the guest's ID; the state is in the configuration: see {@link
   *     #begun}
   */
  protected GuestTemplates(OperationKind kind, GuestVolumes<C> guests) {
    this.kind = kind;
    this.guests = guests;
    store = guests.store();
    storages = guests.storages();
  }

  /** Refuses a running guest. */
  protected abstract void requireStopped(VmId vmid) throws IOException, InterruptedException;

  /** Refuses if the host still uses a volume. The guest's lock is held. */
  protected void requireReleased(VmId vmid) throws IOException, InterruptedException {}

  /** The volumes that a linked clone can share. */
  protected abstract Stream<VolumeId> linkable(C config);

  /** The configuration with a volume replaced in all current and pending options. */
  protected abstract C renamed(C config, VolumeId old, Volume base);

  /** Refuses what {@link #convert} would refuse, without doing anything. */
  public void check(VmId vmid) throws IOException, InterruptedException {
    C config = guests.unlocked(vmid, Optional.empty(), false);
    requireStopped(vmid);
    if (!config.snapshots().isEmpty()) {
      throw new Refused(
          Message.of(
              "template.has-snapshots",
              "{guest} has snapshots: delete them first, see '{command}'",
              store.type().label(vmid),
              store.type().command("listsnapshot", vmid)));
    }
    for (VolumeId volume : unconverted(vmid, config)) {
      new VolumeChains(storages).require(VolumeChains.Operation.TEMPLATE, volume);
    }
  }

  /** Converts a stopped guest. For an existing template, converts the volumes added since. */
  public void convert(VmId vmid, Progress progress) throws IOException, InterruptedException {
    try (GuestLocks.Held held = guests.locker().lock(vmid)) {
      check(vmid);
      try (TrackedOperation tracked = guests.context().journal().track(kind.of(vmid.toString()))) {
        complete(vmid, store.require(vmid), progress);
      }
    }
  }

  /** The configuration during a conversion, by which a starting daemon detects one. */
  public static <C extends EditableConfig<C>> C begun(C config) {
    return config.with("template", Flag.text(true)).with(LOCK, CREATE);
  }

  /** The conversion that has left this configuration locked, if there is one. */
  public static Optional<Operation> detect(
      OperationKind kind, VmId vmid, EditableConfig<?> config) {
    boolean begun = config.isTemplate() && config.get(LOCK).filter(CREATE::equals).isPresent();
    return begun ? Optional.of(kind.of(vmid.toString())) : Optional.empty();
  }

  /** Completes an interrupted conversion. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    if (GuestPlacement.isPendingFor(guests.context().journal(), operation.subject())) {
      return Outcome.RETRY;
    }
    return guests.recoverLocked(operation, (vmid, config) -> resume(vmid, config, progress));
  }

  /** Completes a conversion if it has {@link #begun}. Call with the guest's lock held. */
  public void resume(VmId vmid, C config, Progress progress)
      throws IOException, InterruptedException {
    if (detect(kind, vmid, config).isPresent()) {
      complete(vmid, config.without(LOCK), progress);
    }
  }

  private void complete(VmId vmid, C config, Progress progress)
      throws IOException, InterruptedException {
    requireReleased(vmid);
    List<VolumeId> volumes = new ArrayList<>();
    for (VolumeId volume : unconverted(vmid, config)) {
      if (storages.links(volume.storage())) {
        volumes.add(volume);
      }
    }
    C template = begun(config);
    store.write(vmid, template);
    Operation record = kind.of(vmid.toString());
    boolean done = false;
    try {
      if (!volumes.isEmpty()) { // the configuration gets their new names only at the end
        storages
            .reservations()
            .reserve(record.id(), record.task(), volumes.stream().map(VolumeId::asBase).toList());
      }
      for (VolumeId volume : volumes) {
        template = renamed(template, volume, storages.toBase(volume));
      }
      done = true;
    } finally {
      if (!done) {
        Uninterruptible.run(() -> revert(volumes));
      }
      store.writeWithRetry(vmid, done ? template.without(LOCK) : config);
      storages.reservations().release(record.id());
    }
    progress.line(store.type().label(vmid) + " is a template");
  }

  /** Looks at all volumes, because an interrupted attempt may have got further than this one. */
  private void revert(List<VolumeId> volumes) throws IOException {
    for (VolumeId volume : volumes) {
      if (storages.find(volume.asBase()).isPresent() && storages.find(volume).isEmpty()) {
        storages.toDisk(volume.asBase());
      }
    }
  }

  private List<VolumeId> unconverted(VmId vmid, C config) {
    return linkable(config)
        .filter(volume -> !volume.isBase() && volume.owner().filter(vmid::equals).isPresent())
        .toList();
  }
}
