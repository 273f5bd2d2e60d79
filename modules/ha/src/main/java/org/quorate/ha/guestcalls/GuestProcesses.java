package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.containment.writes.PendingWrites;
import org.quorate.containment.writes.WriteRecorder;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.HostProcess;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills guest processes directly, and proves that they have exited. A process is tracked by a
 * pidfd, which never refers to another process. It has exited when all its threads have, not when a
 * signal was sent. A VM has ended only when its {@link PendingWrites} are complete too. Containers
 * are left to a {@link ContainerFence}. Works without {@code /etc/pve} and without quorate-api.
 */
public final class GuestProcesses implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GuestProcesses.class);
  private static final int NO_SUCH_PROCESS = 3;

  /** Captures the directory and the VMID. */
  private static final Pattern PID_FILE = Pattern.compile("(.*)/([1-9][0-9]{2,8})\\.pid");

  private final Path run;
  private final Path proc;
  private final ContainerFence containers;
  private final WriteRecorder recorder;
  private final PendingWrites writes;
  private final SystemCalls kernel = new SystemCalls();

  /** Open handles of killed processes by pid; each is closed when its process is proven gone. */
  private final Map<Long, Killed> held = new TreeMap<>();

  private record Killed(ServiceId guest, int fd) {}

  /** VMs that were last killed with unknown disks, so that their end cannot be proven. */
  private final Set<VmId> unrecorded = new HashSet<>();

  /** The last message about each VM's pending writes; removed on proof. */
  private final Map<VmId, String> logged = new HashMap<>();

  /**
   * @param run guests' pid files
   * @param proc the procfs mount
   */
  public GuestProcesses(Path run, Path proc, ContainerFence containers) {
    this.run = run;
    this.proc = proc;
    this.containers = containers;
    this.recorder = new WriteRecorder(run);
    this.writes = new PendingWrites(run);
  }

  public static GuestProcesses of(Path run, ContainerFence containers) {
    return new GuestProcesses(run, Path.of("/proc"), containers);
  }

  /**
   * Kills those of these guests that run, and waits briefly.
   *
   * @return whether it is proven that none of them can write; call again otherwise
   */
  public synchronized boolean stop(Set<ServiceId> guests, int waitMs) {
    Set<VmId> cts =
        guests.stream()
            .flatMap(guest -> LocalContainers.id(guest).stream())
            .collect(Collectors.toSet());
    containers.kill(cts);
    boolean vmsEnded = stopVms(guests, waitMs);
    return containers.prove(cts, waitMs) && vmsEnded;
  }

  private boolean stopVms(Set<ServiceId> guests, int waitMs) {
    try {
      for (Map.Entry<Long, ServiceId> guest : running(guests).entrySet()) {
        record(guest.getValue(), guest.getKey());
        kill(guest.getValue(), guest.getKey());
      }
      for (VmId vmid : writes.recorded()) {
        if (guests.contains(new ServiceId(GuestType.VM.serviceType(), vmid.toString()))) {
          recorder.killSuspendedHelpers(vmid); // its QEMU may have died while it was held
        }
      }
      boolean exited = true;
      for (Killed one : List.copyOf(held.values())) {
        // Another guest's process may hang in its exit for as long as its storage does.
        boolean asked = guests.contains(one.guest());
        if (kernel.ended(one.fd(), asked && exited ? waitMs : 0)) {
          held.values().remove(one);
          kernel.close(one.fd());
        } else if (asked) {
          exited = false;
        }
      }
      // Also while one hangs, so that the proofs of the others are not left until after it.
      boolean drained = drained(guests, exited ? waitMs : 0);
      return exited && drained && running(guests).isEmpty();
    } catch (IOException unreadable) {
      LOG.error("cannot list the guest processes: {}", ErrorText.describe(unreadable));
      return false;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void record(ServiceId guest, long pid) {
    VmId vmid = RunningGuests.id(guest).orElse(null);
    if (vmid != null && !held.containsKey(pid)) {
      try {
        recorder.beforeKill(vmid, pid);
        unrecorded.remove(vmid);
      } catch (IOException failed) {
        unrecorded.add(vmid);
        LOG.error("cannot record the open disks of VM {}: {}", vmid, ErrorText.describe(failed));
      }
    }
  }

  /** Whether no writes of these guests are pending that could overwrite another node's. */
  private boolean drained(Set<ServiceId> guests, int waitMs)
      throws IOException, InterruptedException {
    Set<VmId> vmids = new HashSet<>();
    guests.forEach(guest -> RunningGuests.id(guest).ifPresent(vmids::add));
    boolean known = unrecorded.stream().noneMatch(vmids::contains);
    vmids.retainAll(writes.recorded());
    vmids.removeIf(vmid -> writes.of(vmid, PendingWrites.Scope.SHARED).isEmpty()); // starts all
    Deadline deadline = Deadline.after(Duration.ofMillis(waitMs));
    Map<VmId, String> pending = new TreeMap<>();
    for (VmId vmid : vmids) {
      Duration left = deadline.remaining();
      writes
          .await(vmid, PendingWrites.Scope.SHARED, left)
          .ifPresent(why -> pending.put(vmid, why.text()));
    }
    if (waitMs > 0) {
      logged.keySet().retainAll(pending.keySet());
      pending.forEach((vmid, why) -> {
        if (!why.equals(logged.put(vmid, why))) {
          LOG.warn("VM {} was killed, but {}", vmid, why);
        }
      });
    }
    return known && pending.isEmpty();
  }

  /** Whether any guest runs on this host, under HA or not. */
  public boolean anyGuest() throws IOException {
    return !vms().isEmpty() || containers.any();
  }

  /** Whether one of these VMs runs here, and no other guest. */
  public boolean areOnly(Set<VmId> allowed) throws IOException {
    Set<ServiceId> running = vms();
    return !running.isEmpty()
        && !containers.any()
        && allowed.stream().map(GuestType.VM::service).toList().containsAll(running);
  }

  /** The VMs that have a process on this host, under HA or not. */
  Set<ServiceId> vms() throws IOException {
    Set<ServiceId> vms = new TreeSet<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(proc, "[1-9]*")) {
      for (Path entry : entries) {
        HostProcess process = new HostProcess(entry);
        vmid(process.commandLine())
            .filter(_ -> !process.inContainer())
            .ifPresent(id -> vms.add(new ServiceId(GuestType.VM.serviceType(), id)));
      }
    }
    return vms;
  }

  private void kill(ServiceId guest, long pid) throws IOException {
    Killed known = held.get(pid);
    int fd = known != null ? known.fd() : kernel.openProcess(pid);
    if (fd == -NO_SUCH_PROCESS) {
      return;
    }
    if (fd < 0) {
      throw new IOException("cannot open process " + pid + ": errno " + -fd);
    }
    held.put(pid, new Killed(guest, fd));
    if (known == null) {
      LOG.warn("killing guest process {}", pid);
    }
    int sent = kernel.kill(fd);
    if (sent < 0 && sent != -NO_SUCH_PROCESS) {
      throw new IOException("cannot kill process " + pid + ": errno " + -sent);
    }
  }

  /** The guests' processes, by pid. */
  private Map<Long, ServiceId> running(Set<ServiceId> guests) throws IOException {
    Map<Long, ServiceId> pids = new TreeMap<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(proc, "[1-9]*")) {
      for (Path entry : entries) {
        HostProcess process = new HostProcess(entry);
        Optional<ServiceId> guest =
            vmid(process.commandLine()).map(id -> new ServiceId(GuestType.VM.serviceType(), id));
        if (guest.isPresent() && guests.contains(guest.get()) && !process.inContainer()) {
          pids.put(Long.valueOf(String.valueOf(entry.getFileName())), guest.get());
        }
      }
    }
    for (ServiceId guest : guests) {
      byFile(guest).ifPresent(pid -> pids.putIfAbsent(pid, guest));
    }
    return pids;
  }

  /**
   * The VMID of the guest whose QEMU has this command line, from its pid file. Other programs may
   * keep files of the same name elsewhere.
   */
  Optional<String> vmid(List<String> words) {
    int option = words.indexOf("-pidfile");
    if (option < 0 || option + 1 == words.size()) {
      return Optional.empty();
    }
    Matcher file = PID_FILE.matcher(words.get(option + 1));
    return file.matches() && isRun(file.group(1)) ? Optional.of(file.group(2)) : Optional.empty();
  }

  /** Proxmox VE's guests use the path {@code /var/run}, a link to {@code /run}. */
  private boolean isRun(String directory) {
    return run.toString().equals(directory) || ("/var" + run).equals(directory);
  }

  /** A QEMU that hangs while exiting no longer shows a command line. */
  private Optional<Long> byFile(ServiceId guest) throws IOException {
    try {
      String pid = ReadLimit.DEFAULT.readString(run.resolve(guest.name() + ".pid")).strip();
      boolean hangs =
          pid.matches("[1-9][0-9]{0,9}") && new HostProcess(proc.resolve(pid)).hangsAtItsEnd();
      return hangs ? Optional.of(Long.parseLong(pid)) : Optional.empty();
    } catch (NoSuchFileException | CharacterCodingException none) {
      return Optional.empty();
    }
  }

  @Override
  public synchronized void close() {
    held.values().forEach(one -> kernel.close(one.fd()));
    held.clear();
  }
}
