package org.quorate.host.status;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.host.status.ProcFiles.CpuTicks;
import org.quorate.host.status.ProcFiles.Traffic;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.pressure.Pressure;

/** Samples this host's status. CPU metrics are averages between the last two {@link #sample}s. */
public final class HostStatus {
  private final Path proc;
  private final Path root;
  private volatile CpuTicks before;
  private volatile CpuTicks latest;

  /** What the last {@link #sample} saw. */
  private volatile Map<String, Long> memory = Map.of();

  private volatile Map<String, Long> disk = Map.of();

  /**
   * Takes the first sample.
   *
   * @param proc /proc
   * @param root /
   */
  public HostStatus(Path proc, Path root) {
    this.proc = proc;
    this.root = root;
    latest = ProcFiles.cpuTicks(text("stat"));
    sample();
  }

  /** To be called every few seconds. */
  public void sample() {
    CpuTicks now = ProcFiles.cpuTicks(text("stat"));
    before = latest;
    latest = now;
    memory = ProcFiles.memory(text("meminfo"));
    disk = disk();
  }

  /** The few metrics that lists show: fractions and bytes. */
  public Map<String, Object> summary() {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("cpu", CpuTicks.busy(before, latest));
    out.put("maxcpu", Runtime.getRuntime().availableProcessors());
    out.put("mem", used(memory));
    out.put("maxmem", memory.getOrDefault("MemTotal", 0L));
    out.put("disk", disk.getOrDefault("used", 0L));
    out.put("maxdisk", disk.getOrDefault("total", 0L));
    out.put("uptime", ProcFiles.uptime(text("uptime")));
    return out;
  }

  /** The last sample as the metric history stores it; counters are bytes since boot. */
  public Map<String, Object> metrics() {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("cpu", CpuTicks.busy(before, latest));
    out.put("maxcpu", Runtime.getRuntime().availableProcessors());
    out.put("iowait", CpuTicks.waiting(before, latest));
    out.put("loadavg", ProcFiles.latestLoad(text("loadavg")));
    out.put("memtotal", memory.getOrDefault("MemTotal", 0L));
    out.put("memused", used(memory));
    Map<String, Object> swap = swap(memory);
    out.put("swaptotal", swap.get("total"));
    out.put("swapused", swap.get("used"));
    out.put("roottotal", disk.getOrDefault("total", 0L));
    out.put("rootused", disk.getOrDefault("used", 0L));
    Traffic traffic = traffic();
    out.put("netin", traffic.in());
    out.put("netout", traffic.out());
    out.putAll(Pressure.ofHost(proc).percentages());
    return out;
  }

  /** The traffic of the physical NICs; bridges and guests' interfaces would count it twice. */
  private Traffic traffic() {
    Map<String, Traffic> all = ProcFiles.traffic(text("net/dev"));
    Path interfaces = root.resolve("sys/class/net");
    List<Traffic> cards =
        all.entrySet().stream()
            .filter(one -> Files.exists(interfaces.resolve(one.getKey()).resolve("device")))
            .map(Map.Entry::getValue)
            .toList();
    // A container's only interface is not a physical NIC.
    return (cards.isEmpty() ? all.values() : cards).stream().reduce(Traffic.NONE, Traffic::and);
  }

  /** Load, memory, CPU and kernel in detail. */
  public Map<String, Object> status() {
    Map<String, Long> current = ProcFiles.memory(text("meminfo"));
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("uptime", ProcFiles.uptime(text("uptime")));
    out.put("cpu", CpuTicks.busy(before, latest));
    out.put("wait", CpuTicks.waiting(before, latest));
    out.put("idle", 0);
    out.put("loadavg", ProcFiles.load(text("loadavg")));
    out.put("cpuinfo", cpuInfo());
    out.put("memory", memory(current));
    out.put("swap", swap(current));
    out.put("rootfs", disk());
    out.put("ksm", Map.of("shared", 0));
    out.put("boot-info", Map.of("mode", bootMode()));
    out.put("current-kernel", kernel());
    out.put("kversion", text("version").strip());
    out.putAll(Pressure.ofHost(proc).percentages());
    return out;
  }

  private Map<String, Object> cpuInfo() {
    String text = text("cpuinfo");
    long sockets = ProcFiles.different(text, "physical id");
    String cores = ProcFiles.cpuInfo(text, "cpu cores");
    String flags = ProcFiles.cpuInfo(text, "flags");
    int cpus = Runtime.getRuntime().availableProcessors();
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("model", ProcFiles.cpuInfo(text, "model name"));
    out.put("cpus", cpus);
    out.put("sockets", sockets);
    out.put("cores", cores.matches("[0-9]{1,4}") ? Long.parseLong(cores) * sockets : (long) cpus);
    out.put("mhz", ProcFiles.cpuInfo(text, "cpu MHz"));
    out.put("flags", flags);
    out.put("user_hz", 100);
    out.put("hvm", flags.matches("(.* )?(vmx|svm)( .*)?") ? "1" : "0");
    return out;
  }

  private static Map<String, Object> memory(Map<String, Long> memory) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("total", memory.getOrDefault("MemTotal", 0L));
    out.put("used", used(memory));
    out.put("free", memory.getOrDefault("MemFree", 0L));
    out.put("available", memory.getOrDefault("MemAvailable", 0L));
    return out;
  }

  private static Map<String, Object> swap(Map<String, Long> memory) {
    long total = memory.getOrDefault("SwapTotal", 0L);
    long free = memory.getOrDefault("SwapFree", 0L);
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("total", total);
    out.put("used", total - free);
    out.put("free", free);
    return out;
  }

  private static long used(Map<String, Long> memory) {
    return memory.getOrDefault("MemTotal", 0L) - memory.getOrDefault("MemAvailable", 0L);
  }

  private Map<String, Long> disk() {
    Map<String, Long> out = new LinkedHashMap<>();
    try {
      FileStore store = Files.getFileStore(root);
      out.put("total", store.getTotalSpace());
      out.put("used", store.getTotalSpace() - store.getUnallocatedSpace());
      out.put("free", store.getUnallocatedSpace());
      out.put("avail", store.getUsableSpace());
    } catch (IOException unknown) {
      out.put("total", 0L);
      out.put("used", 0L);
      out.put("free", 0L);
      out.put("avail", 0L);
    }
    return out;
  }

  private Map<String, Object> kernel() {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("sysname", "Linux");
    out.put("release", text("sys/kernel/osrelease").strip());
    out.put("version", text("sys/kernel/version").strip());
    out.put("machine", System.getProperty("os.arch").equals("amd64") ? "x86_64" : "aarch64");
    return out;
  }

  private static String bootMode() {
    return Files.exists(Path.of("/sys/firmware/efi")) ? "efi" : "legacy-bios";
  }

  private String text(String file) {
    try {
      return ReadLimit.DEFAULT.readString(proc.resolve(file));
    } catch (IOException unreadable) {
      return "";
    }
  }
}
