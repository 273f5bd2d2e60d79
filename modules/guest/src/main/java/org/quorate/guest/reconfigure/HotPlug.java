package org.quorate.guest.reconfigure;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.Net;
import org.quorate.guest.hotplug.DeviceDiff;
import org.quorate.guest.hotplug.HotplugStep;
import org.quorate.guest.hotplug.qmp.DevicePlugger;
import org.quorate.guest.hotplug.qmp.DeviceUpdater;
import org.quorate.guest.launch.LaunchPlanner;
import org.quorate.guest.network.Taps;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.qemu.LaunchSpec;
import org.quorate.guest.qemu.RunningHardware;
import org.quorate.guest.qemu.Tap;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.runtime.HostResources;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.volume.CdImages;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;

/** Applies changes to a running guest. */
public final class HotPlug {
  private final Storages storages;
  private final Taps taps;
  private final QemuProcesses processes;
  private final CdImages cdImages;
  private final LaunchPlanner launches;

  public HotPlug(
      Storages storages,
      Taps taps,
      QemuProcesses processes,
      CdImages cdImages,
      LaunchPlanner launches) {
    this.storages = storages;
    this.taps = taps;
    this.processes = processes;
    this.cdImages = cdImages;

    this.launches = launches;
  }

  /**
   * Executes the steps of one changed option. Call with the guest's lock held.
   *
   * @param now the current options
   * @return why the change could not be applied; empty on success
   */
  Optional<String> change(VmId vmid, SortedMap<String, String> now, List<HotplugStep> steps)
      throws InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      for (HotplugStep step : steps) {
        Optional<String> obstacle = change(vmid, now, qmp, step);
        if (obstacle.isPresent()) {
          return obstacle;
        }
      }
      return Optional.empty();
    } catch (IOException | InvalidInput | Refused refused) {
      return Optional.of(String.valueOf(refused.getMessage()));
    }
  }

  private Optional<String> change(
      VmId vmid, SortedMap<String, String> now, QmpClient qmp, HotplugStep step)
      throws IOException, InterruptedException {
    DeviceUpdater qemu = new DeviceUpdater(qmp);
    switch (step) {
      case HotplugStep.Medium(String drive, Optional<VolumeId> volume) ->
          qemu.medium(
              drive, volume.isEmpty() ? Optional.empty() : Optional.of(image(volume.get())));
      case HotplugStep.Speed(String drive, var limits) -> qemu.speed(drive, limits);
      case HotplugStep.Link(int card, boolean up) -> {
        taps.link(Tap.name(vmid, card), up);
        qemu.link(card, up);
      }
      case HotplugStep.Balloon(long bytes) -> qemu.balloon(bytes);
      case HotplugStep.Boot(var places) -> qemu.boot(places);
      case HotplugStep.Rate(Net card) ->
          taps.limit(Tap.name(vmid, card.index()), card.bytesPerSecond());
      case HotplugStep.Plug(Net card) -> {
        return taps.reattach(vmid, card);
      }
      case HotplugStep.Device(String key, Optional<String> value) -> {
        SortedMap<String, String> then = new TreeMap<>(now);
        then.remove(key);
        value.ifPresent(text -> then.put(key, text));
        return exchange(vmid, now, then, qmp);
      }
      case HotplugStep.Processors(int count) -> new DevicePlugger(qmp).processors(count);
      case HotplugStep.Memory(long mebibytes) -> new DevicePlugger(qmp).memory(mebibytes);
    }
    return Optional.empty();
  }

  /** Plugs and unplugs devices until the guest matches a start with the new options. */
  private Optional<String> exchange(
      VmId vmid, SortedMap<String, String> now, SortedMap<String, String> then, QmpClient qmp)
      throws IOException, InterruptedException {
    QemuProcess process =
        processes.find(vmid).orElseThrow(() -> new Refused("VM " + vmid + " is not running"));
    RunningHardware running = RunningHardware.of(process.argv());
    Set<String> missing = new HashSet<>(cdImages.missing(now).keySet());
    LaunchSpec before =
        launches.of(vmid, running.over(CdImages.ejected(now, missing)), Optional.empty(), true);
    missing.removeIf(key -> !Objects.equals(now.get(key), then.get(key)));
    LaunchSpec after =
        launches.of(vmid, running.over(CdImages.ejected(then, missing)), Optional.empty(), true);
    Optional<DeviceDiff> parts = DeviceDiff.between(before.argv(), after.argv());
    if (parts.isEmpty()) {
      return Optional.of("it affects hardware that is not hot-pluggable");
    }
    HostResources.require(after.needs());
    List<Tap> cables = after.taps().stream().filter(t -> !before.taps().contains(t)).toList();
    taps.requireBridges(cables);
    DevicePlugger qemu = new DevicePlugger(qmp);
    qemu.unplug(parts.get().gone());
    for (Tap tap : before.taps()) {
      if (!after.taps().contains(tap)) {
        taps.detach(tap.name());
      }
    }
    boolean plugged = false;
    try {
      for (Tap tap : cables) {
        taps.attach(tap);
      }
      qemu.plug(parts.get().fresh(), running.arrangement().layout());
      plugged = true;
      processes.tryRecordDisks(vmid);
    } finally {
      for (Tap tap : plugged ? List.<Tap>of() : cables) {
        taps.detach(tap.name());
      }
    }
    for (Net card : Net.in(then)) {
      if (card.linkDown()) {
        new DeviceUpdater(qmp).link(card.index(), false);
      }
    }
    return Optional.empty();
  }

  private Image image(VolumeId volume) throws IOException {
    return storages.open(volume);
  }
}
