package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.kernel.SystemCalls;
import org.quorate.model.process.HostProcess;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills guest processes directly, and proves that they have exited. A process is tracked by a
 * pidfd, which never refers to another process. It has exited when all its threads have, not when a
 * signal was sent. Containers are left to a {@link ContainerFence}. Works without {@code /etc/pve}
 * and without quorate-api.
 */
public final class GuestProcesses implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GuestProcesses.class);
  private static final int NO_SUCH_PROCESS = 3;

  /** Captures the directory and the VMID. */
  private static final Pattern PID_FILE = Pattern.compile("(.*)/([1-9][0-9]{2,8})\\.pid");

  private final Path run;
  private final Path proc;
  private final ContainerFence containers;
  private final SystemCalls kernel = new SystemCalls();

  /** Open handles of killed processes by pid; each is closed when its process is proven gone. */
  private final Map<Long, Integer> held = new TreeMap<>();

  /**
   * @param run guests' pid files
   * @param proc the procfs mount
   */
  public GuestProcesses(Path run, Path proc, ContainerFence containers) {
    this.run = run;
    this.proc = proc;
    this.containers = containers;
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
      for (long pid : running(guests)) {
        kill(pid);
      }
      for (int fd : List.copyOf(held.values())) {
        if (!kernel.ended(fd, waitMs)) {
          return false;
        }
      }
      forget();
      return running(guests).isEmpty();
    } catch (IOException unreadable) {
      LOG.error("cannot list the guest processes: {}", unreadable.getMessage());
      return false;
    }
  }

  /** Whether any guest runs on this host, under HA or not. */
  public boolean anyGuest() throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(proc, "[1-9]*")) {
      for (Path entry : entries) {
        HostProcess process = new HostProcess(entry);
        if (vmid(process.commandLine()).isPresent() && !process.inContainer()) {
          return true;
        }
      }
    }
    return containers.any();
  }

  private void kill(long pid) throws IOException {
    Integer known = held.get(pid);
    int fd = known != null ? known : kernel.openProcess(pid);
    if (fd == -NO_SUCH_PROCESS) {
      return;
    }
    if (fd < 0) {
      throw new IOException("cannot open process " + pid + ": errno " + -fd);
    }
    held.put(pid, fd);
    if (known == null) {
      LOG.warn("killing guest process {}", pid);
    }
    int sent = kernel.kill(fd);
    if (sent < 0 && sent != -NO_SUCH_PROCESS) {
      throw new IOException("cannot kill process " + pid + ": errno " + -sent);
    }
  }

  private void forget() {
    held.values().forEach(kernel::close);
    held.clear();
  }

  private List<Long> running(Set<ServiceId> guests) throws IOException {
    List<Long> pids = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(proc, "[1-9]*")) {
      for (Path entry : entries) {
        HostProcess process = new HostProcess(entry);
        Optional<String> vmid = vmid(process.commandLine());
        if (vmid.isPresent()
            && guests.contains(new ServiceId(GuestType.VM.serviceType(), vmid.get()))
            && !process.inContainer()) {
          pids.add(Long.parseLong(String.valueOf(entry.getFileName())));
        }
      }
    }
    for (ServiceId guest : guests) {
      byFile(guest).filter(pid -> !pids.contains(pid)).ifPresent(pids::add);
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
  private Optional<Long> byFile(ServiceId guest) {
    try {
      String pid = ReadLimit.DEFAULT.readString(run.resolve(guest.name() + ".pid")).strip();
      boolean hangs =
          pid.matches("[1-9][0-9]{0,9}") && new HostProcess(proc.resolve(pid)).hangsAtItsEnd();
      return hangs ? Optional.of(Long.parseLong(pid)) : Optional.empty();
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  @Override
  public synchronized void close() {
    forget();
  }
}
