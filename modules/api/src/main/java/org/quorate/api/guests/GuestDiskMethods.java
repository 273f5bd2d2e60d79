package org.quorate.api.guests;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.rights.VolumeRights;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.disk.DiskOperations;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.VolumeId;

/** The handlers that resize, move, reassign and rescan the volumes of one type of guest. */
public record GuestDiskMethods(
    ConfigStore<?> configs, DiskOperations<?> disks, BandwidthLimit speed) {
  /** Declares the parameter {@code size} of {@link #resize}. */
  public static Parameters.Builder size(Parameters.Builder to) {
    return to.required(
        "size",
        Type.matching("\\+?[0-9]+(\\.[0-9]+)?[KMGT]?"),
        "New size, such as 32G, or an increase, such as +10G; in bytes, or with the suffix K, M, G or T");
  }

  public Object resize(Call call) throws IOException {
    String key = call.string("disk");
    String size = call.string("size");
    Optional<String> digest = call.optional("digest");
    boolean ignoreLock = call.flag("skiplock", false);
    configs.require(call.vmid());
    return GuestTasks.start(
        call, "resize", log -> disks.resize(call.vmid(), key, size, digest, ignoreLock, log));
  }

  /**
   * Moves a volume or, with {@code target-vmid}, reassigns it.
   *
   * @param parameter the one that names the option: {@code disk} or {@code volume}
   */
  public Object move(Call call, String taskType, String parameter) throws IOException {
    String key = call.string(parameter);
    Optional<String> digest = call.optional("digest");
    Optional<VolumeId> volume = disks.volume(call.vmid(), key);
    Optional<VmId> taker = call.optional("target-vmid").map(VmId::parse);
    if (taker.isPresent()) {
      checkReassignment(call, volume);
      configs.require(taker.get());
      String targetKey = call.optional("target-" + parameter).orElse(key);
      DriveSlot from = new DriveSlot(call.vmid(), key, digest);
      DriveSlot to = new DriveSlot(taker.get(), targetKey, call.optional("target-digest"));
      return GuestTasks.start(call, taskType, log -> disks.give(from, to, log));
    }
    if (call.optional("storage").isEmpty()) {
      throw ApiException.parameter(
          "storage",
          Message.of(
              "guest-request.no-move-target", "Specify a target storage or a target guest."));
    }
    StorageId target = new StorageId(call.string("storage"));
    Set<StorageId> involved = new HashSet<>(Set.of(target));
    volume.ifPresent(source -> involved.add(source.storage()));
    Optional<DiskFormat> format = call.optional("format").map(DiskFormat::parse);
    boolean delete = call.flag("delete", false);
    long bytesPerSecond = speed.of(call, "move", involved);
    var move = new DiskOperations.Move(call.vmid(), key, target, format, delete, bytesPerSecond);
    return GuestTasks.start(call, taskType, log -> disks.move(move, digest, log));
  }

  /** Clients also send the parameters of a move with a reassignment, which copies nothing. */
  private static void checkReassignment(Call call, Optional<VolumeId> volume) {
    requireUnchanged(call, "storage", volume.map(one -> one.storage().toString()));
    requireUnchanged(call, "format", volume.map(one -> DirectoryLayout.format(one).word()));
    String reason = "a reassigned volume is renamed, not copied";
    call.ignore("delete", "0", reason);
    call.ignore("bwlimit", "0", reason);
  }

  private static void requireUnchanged(Call call, String parameter, Optional<String> present) {
    if (call.differs(parameter, present.orElse(""))) {
      throw ApiException.parameter(
          parameter,
          Message.of(
              "guest-request.not-for-reassignment",
              "A reassigned volume stays on its storage and keeps its format: omit this option."));
    }
  }

  /**
   * @param only empty for all guests of the node
   */
  public Object rescan(Call call, String taskType, Optional<VmId> only) throws IOException {
    boolean dryRun = call.flag("dryrun", false);
    if (only.isPresent()) {
      configs.require(only.get());
    }
    String subject = only.map(VmId::toString).orElse("");
    Predicate<VmId> byName = VolumeRights.adoptsByName(call, configs.root());
    return call.tasks()
        .start(taskType, subject, call.user(), log -> disks.rescan(only, byName, dryRun, log))
        .toString();
  }
}
