package org.quorate.vm.reconfigure;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.blocks.qmp.QmpException;
import org.quorate.guest.config.Net;
import org.quorate.guest.network.Tap;
import org.quorate.guest.network.Taps;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.Layout;
import org.quorate.vm.config.Throttle;
import org.quorate.vm.hotplug.DeviceDiff;
import org.quorate.vm.hotplug.HotplugStep;
import org.quorate.vm.hotplug.qmp.DeviceInventory;
import org.quorate.vm.hotplug.qmp.DevicePlugger;
import org.quorate.vm.hotplug.qmp.DeviceUpdater;
import org.quorate.vm.launch.LaunchPlanner;
import org.quorate.vm.qemu.LaunchSpec;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.runtime.HostResources;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.CdImages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies changes to a running guest. */
public final class HotPlug {
  private static final Logger log = LoggerFactory.getLogger(HotPlug.class);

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
   * Executes the steps of one changed option. A device that exists is only unplugged; {@link
   * DeviceReconciler} does the rest when it is gone. Call with the guest's lock held.
   *
   * @param now the current options
   * @param repeated whether an interrupted attempt may have had an effect
   * @return why the change could not be applied; empty on success
   * @throws IOException if QEMU stopped answering, so that the outcome is unknown
   */
  Optional<String> change(
      VmId vmid, SortedMap<String, String> now, List<HotplugStep> steps, boolean repeated)
      throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      try {
        for (HotplugStep step : steps) {
          Optional<String> obstacle = change(vmid, now, qmp, step, repeated);
          if (obstacle.isPresent()) {
            return obstacle;
          }
        }
        return Optional.empty();
      } catch (IOException | InvalidInput | Refused refused) {
        if (!qmp.isOpen()) {
          throw refused;
        }
        return Optional.of(ErrorText.describe(refused));
      }
    }
  }

  private Optional<String> change(
      VmId vmid, SortedMap<String, String> now, QmpClient qmp, HotplugStep step, boolean repeated)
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
      case HotplugStep.Filter(Net card) -> taps.filter().update(vmid, card);
      case HotplugStep.Plug(Net card) -> {
        return taps.reattach(vmid, card);
      }
      case HotplugStep.Device(String key, Optional<String> value) -> {
        taps.filter().requireBridged(vmid, Map.of(key, value.orElse("")));
        SortedMap<String, String> then = new TreeMap<>(now);
        then.remove(key);
        value.ifPresent(text -> then.put(key, text));
        if (now.containsKey(key)) {
          unplug(plan(vmid, key, now, then), key, qmp);
        } else {
          plug(vmid, key, now, then, qmp, repeated);
        }
      }
      case HotplugStep.Processors(int count) -> new DevicePlugger(qmp).processors(count);
      case HotplugStep.Memory(long mebibytes) -> new DevicePlugger(qmp).memory(mebibytes);
    }
    return Optional.empty();
  }

  /**
   * The difference between starts with the current and the new options.
   *
   * @param taps the interfaces to create
   */
  private record Plan(DeviceDiff parts, List<Tap> taps, Layout layout) {}

  private RunningHardware hardware(VmId vmid) throws IOException {
    return RunningHardware.of(
        processes
            .find(vmid)
            .orElseThrow(
                () -> new Refused(Message.of("vm.not-running", "VM {vmid} is not running", vmid)))
            .argv());
  }

  private Plan plan(
      VmId vmid, String device, SortedMap<String, String> now, SortedMap<String, String> then)
      throws IOException, InterruptedException {
    RunningHardware running = hardware(vmid);
    Set<String> missing = new HashSet<>(cdImages.missing(now).keySet());
    LaunchSpec before =
        launches.of(vmid, running.over(CdImages.ejected(now, missing)), Optional.empty(), true);
    missing.removeIf(key -> !Objects.equals(now.get(key), then.get(key)));
    LaunchSpec after =
        launches.of(vmid, running.over(CdImages.ejected(then, missing)), Optional.empty(), true);
    DeviceDiff parts =
        DeviceDiff.between(before.argv(), after.argv())
            .filter(diff -> !diff.replacesOtherThan(device))
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "hotplug.unsupported", "it affects hardware that is not hot-pluggable")));
    HostResources.require(after.needs());
    List<Tap> cables = after.taps().stream().filter(t -> !before.taps().contains(t)).toList();
    taps.requireBridges(cables);
    return new Plan(parts, cables, running.arrangement().layout());
  }

  private static void unplug(Plan plan, String key, QmpClient qmp)
      throws IOException, InterruptedException {
    if (!plan.parts().gone().isEmpty() || !plan.taps().isEmpty()) {
      new DevicePlugger(qmp).unplug(key);
    }
  }

  private void plug(
      VmId vmid,
      String key,
      SortedMap<String, String> now,
      SortedMap<String, String> then,
      QmpClient qmp,
      boolean repeated)
      throws IOException, InterruptedException {
    if (!new DeviceInventory(qmp).devices().contains(key)) {
      // 0.4.0 accepted any limits, also as pending changes.
      Drive.of(key, then.getOrDefault(key, ""))
          .ifPresent(drive -> Throttle.of(drive.properties()).requireValid(key));
      release(vmid, then, key, false, qmp);
      add(plan(vmid, key, now, then), qmp);
    } else if (!repeated) {
      throw new Refused(
          Message.of("hotplug.device-exists", "the running VM already has a device '{key}'", key));
    }
    processes.tryRecordDisks(vmid);
    for (Drive drive : Drive.in(then)) {
      Throttle limits = Throttle.of(drive.properties());
      if (drive.key().equals(key) && limits.limits() && drive.volume().isPresent()) {
        try {
          new DeviceUpdater(qmp).speed(key, limits);
        } catch (QmpException rejected) {
          // The guest has the disk, so it must become a current option all the same.
          log.warn("VM {}: {} has no I/O limits: {}", vmid, key, ErrorText.describe(rejected));
        }
      }
    }
    for (Net card : Net.in(then)) {
      if (card.linkDown() && key.equals("net" + card.index())) {
        new DeviceUpdater(qmp).link(card.index(), false);
      }
    }
  }

  private void add(Plan plan, QmpClient qmp) throws IOException, InterruptedException {
    try {
      for (Tap tap : plan.taps()) {
        taps.attach(tap);
      }
      new DevicePlugger(qmp).plug(plan.parts().fresh(), plan.layout());
    } catch (IOException | InvalidInput | Refused failed) {
      // Without an answer, the device may exist and need its interface.
      for (Tap tap : qmp.isOpen() ? plan.taps() : List.<Tap>of()) {
        taps.detach(tap.guest(), tap.name());
      }
      throw failed;
    }
  }

  /**
   * Removes what is left of a device that QEMU does not have. No storage is accessed.
   *
   * @param values options that include the device
   * @param controller whether to unplug a controller that only this device needs
   * @throws IOException if QEMU may still have its volume open
   */
  void release(
      VmId vmid, SortedMap<String, String> values, String key, boolean controller, QmpClient qmp)
      throws IOException, InterruptedException {
    SortedMap<String, String> options =
        new TreeMap<>(launches.names().resolved(vmid, hardware(vmid).over(values), unmapped -> {}));
    LaunchSpec with = launches.withoutDisks(vmid, options);
    options.remove(key);
    LaunchSpec without = launches.withoutDisks(vmid, options);
    List<DeviceDiff.Part> parts = DeviceDiff.removed(with.argv(), without.argv());
    DevicePlugger qemu = new DevicePlugger(qmp);
    qemu.dropBackends(parts);
    for (Tap tap : with.taps()) {
      if (!without.taps().contains(tap)) {
        taps.detach(tap.guest(), tap.name());
      }
    }
    if (controller) {
      qemu.dropControllers(parts);
    }
  }

  private Image image(VolumeId volume) throws IOException {
    return storages.open(volume);
  }
}
