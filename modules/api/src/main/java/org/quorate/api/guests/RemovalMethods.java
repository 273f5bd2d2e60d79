package org.quorate.api.guests;

import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.quorate.api.Call;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.removal.GuestRemoval;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.operations.journal.Operation;

/** The handler that destroys a guest, and removes it from HA, its pool and its jobs. */
public record RemovalMethods(
    ConfigStore<?> configs, HaGuestRules ha, GuestRegistrations registrations) {
  private static final String PURGE = "purge";
  private static final String UNREFERENCED = "unreferenced";

  /** As {@link GuestRemoval#destroy}. */
  @FunctionalInterface
  public interface Removal {
    void destroy(boolean unreferenced, GuestRemoval.BeforeRemoval first, Progress log)
        throws IOException, InterruptedException;
  }

  /**
   * @param check makes the refusals that clients expect in the answer instead of the task
   */
  public Object destroy(Call call, String taskType, Uninterruptible.Action check, Removal removal)
      throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    boolean unreferenced = call.flag("destroy-unreferenced-disks", false);
    boolean purge = call.flag("purge", false);
    configs.require(vmid);
    ha.requireMayDestroy(vmid, purge);
    GuestTasks.awaitStop(call);
    check.run();
    return GuestTasks.start(
        call,
        taskType,
        log -> {
          Operation record =
              GuestRemoval.KIND
                  .of(vmid + "." + UUID.randomUUID())
                  .with(PURGE, purge)
                  .with(UNREFERENCED, unreferenced);
          removal.destroy(
              unreferenced,
              new Deregistration(
                  ha, registrations, configs.type(), vmid, purge, log, Optional.of(record)),
              log);
        });
  }

  /**
   * Completes a destruction that has failed or was interrupted. The lock shows that it is still the
   * guest of the record.
   */
  void complete(Operation record, Removal removal, Progress log)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(record.mainSubject());
    if (!isBeingDestroyed(vmid)) {
      return;
    }
    boolean purge = Flag.isOn(record.detail(PURGE));
    GuestRemoval.BeforeRemoval rest =
        deregistration(ha, registrations, configs.type(), vmid, purge, log);
    removal.destroy(
        Flag.isOn(record.detail(UNREFERENCED)),
        new GuestRemoval.BeforeRemoval() {
          @Override
          public void run() throws IOException, InterruptedException {
            if (!isBeingDestroyed(vmid)) {
              throw new IOException(configs.type().label(vmid) + " was unlocked meanwhile");
            }
            rest.run();
          }

          @Override
          public void beforeIdIsFree() throws IOException, InterruptedException {
            rest.beforeIdIsFree();
          }
        },
        log);
    log.line(configs.type().label(vmid) + " was destroyed");
  }

  private boolean isBeingDestroyed(VmId vmid) throws IOException {
    return configs.read(vmid).filter(GuestRemoval::isBeingDestroyed).isPresent();
  }

  /** Removes a guest that is being destroyed from HA, its pool and its jobs. */
  public static GuestRemoval.BeforeRemoval deregistration(
      HaGuestRules ha,
      GuestRegistrations registrations,
      GuestType type,
      VmId vmid,
      boolean purge,
      Progress log) {
    return new Deregistration(ha, registrations, type, vmid, purge, log, Optional.empty());
  }

  private record Deregistration(
      HaGuestRules ha,
      GuestRegistrations registrations,
      GuestType type,
      VmId vmid,
      boolean purge,
      Progress log,
      Optional<Operation> record)
      implements GuestRemoval.BeforeRemoval {
    @Override
    public void run() throws IOException {
      ha.leave(vmid, purge, log);
    }

    /** Otherwise the next guest with this ID would inherit what an interruption leaves. */
    @Override
    public void beforeIdIsFree() throws IOException, InterruptedException {
      ha.destroyed(vmid);
      registrations.remove(type, vmid, purge, log);
    }
  }
}
