package org.quorate.vm.runtime;

import java.io.IOException;
import java.nio.channels.Selector;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.qmp.EventMonitor;
import org.quorate.model.VmId;
import org.quorate.vm.qemu.RunFiles;

/**
 * The {@link EventMonitor} of each running VM, by which periodic checks skip those that have not
 * changed. A QEMU that 0.3.0 started has none, and is queried every time.
 */
public final class QemuEvents {
  /** One selection reports a limited number of channels, which is larger than this. */
  private static final int SELECTED_MAX = 256;

  private final RunFiles files;

  /** Has all monitors; null while no VM runs. Changed only by {@link #follow}. */
  private @Nullable Selector selector;

  /** Changed only by {@link #follow}. QEMU's exit closes a connection. */
  private final Map<VmId, EventMonitor> monitors = new ConcurrentHashMap<>();

  QemuEvents(RunFiles files) {
    this.files = files;
  }

  /**
   * Keeps connections to exactly these VMs, and reads their events without waiting. Call from one
   * thread.
   */
  public void follow(Set<VmId> running) throws IOException {
    monitors.forEach((vmid, monitor) -> {
      if (!running.contains(vmid) || !monitor.isOpen()) {
        monitor.close();
        monitors.remove(vmid);
      }
    });
    if (running.isEmpty()) {
      if (selector != null) {
        selector.close();
        selector = null;
      }
      return;
    }
    Selector all = selector != null ? selector : Selector.open();
    selector = all;
    receive(all);
    for (VmId vmid : running) {
      if (!monitors.containsKey(vmid)) {
        EventMonitor.connect(Path.of(files.eventMonitor(vmid)))
            .ifPresent(monitor -> {
              monitor.register(all);
              monitors.put(vmid, monitor);
            });
      }
    }
  }

  /**
   * Equal values mean that no VM has sent an event or lost its connection; empty if unknown. Call
   * from the thread of {@link #follow}.
   */
  public OptionalLong versionOfAll() {
    try {
      if (selector != null) {
        receive(selector);
      }
      return OptionalLong.of(EventMonitor.changes());
    } catch (IOException unknown) {
      return OptionalLong.empty();
    }
  }

  private void receive(Selector all) throws IOException {
    if (all.selectNow(key -> ((EventMonitor) key.attachment()).version()) >= SELECTED_MAX) {
      monitors.values().forEach(EventMonitor::version);
    }
  }

  /** Keeps the VMs that had sent no event since these versions at the last {@link #follow}. */
  public void retainUnchanged(Map<VmId, Long> versions) {
    versions
        .entrySet()
        .removeIf(guest -> {
          EventMonitor monitor = monitors.get(guest.getKey());
          return monitor == null
              || !monitor.lastVersion().equals(OptionalLong.of(guest.getValue()));
        });
  }

  public Optional<EventMonitor> of(VmId vmid) {
    return Optional.ofNullable(monitors.get(vmid));
  }

  /** See {@link EventMonitor#version}. Read it before the query whose result it is to cover. */
  public OptionalLong version(VmId vmid) {
    return of(vmid).map(EventMonitor::version).orElse(OptionalLong.empty());
  }

  /** Whether it is certain that the VM's QEMU has sent no event since it had this version. */
  public boolean isAt(VmId vmid, long version) {
    return version(vmid).equals(OptionalLong.of(version));
  }
}
