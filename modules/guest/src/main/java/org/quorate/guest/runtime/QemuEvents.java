package org.quorate.guest.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.qemu.RunFiles;
import org.quorate.guest.qmp.EventMonitor;
import org.quorate.model.VmId;

/**
 * The {@link EventMonitor} of each running VM, by which periodic checks skip those that have not
 * changed. A QEMU that 0.3.0 started has none, and is queried every time.
 */
public final class QemuEvents {
  private final RunFiles files;

  /** Changed only by {@link #follow}. QEMU's exit closes a connection. */
  private final Map<VmId, EventMonitor> monitors = new ConcurrentHashMap<>();

  QemuEvents(RunFiles files) {
    this.files = files;
  }

  /** Keeps connections to exactly these VMs, and waits for none. Call from one thread. */
  public void follow(Set<VmId> running) throws IOException {
    monitors.forEach(
        (vmid, monitor) -> {
          if (!running.contains(vmid) || !monitor.isOpen()) {
            monitor.close();
            monitors.remove(vmid);
          }
        });
    for (VmId vmid : running) {
      if (!monitors.containsKey(vmid)) {
        EventMonitor.connect(Path.of(files.eventMonitor(vmid)))
            .ifPresent(monitor -> monitors.put(vmid, monitor));
      }
    }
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
