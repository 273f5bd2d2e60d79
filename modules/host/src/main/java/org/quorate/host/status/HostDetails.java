package org.quorate.host.status;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;

/**
 * A host's load, memory, CPU and kernel. Sizes are in bytes.
 *
 * @param uptime in seconds
 * @param cpu the busy fraction, from 0 to 1
 * @param ioWait the fraction spent waiting for disks
 * @param pressure the stall percentages that the kernel provides
 */
public record HostDetails(
    long uptime,
    double cpu,
    @JsonProperty("wait") double ioWait,
    int idle,
    List<String> loadavg,
    HostCpuInfo cpuinfo,
    HostMemoryUsage memory,
    SwapUsage swap,
    RootUsage rootfs,
    KsmUsage ksm,
    BootInfo bootInfo,
    KernelInfo currentKernel,
    String kversion,
    @JsonAnyGetter Map<String, Double> pressure,
    String pveversion) {
  /**
   * @param hvm "1" with hardware virtualization, else "0"
   */
  public record HostCpuInfo(
      String model,
      int cpus,
      long sockets,
      long cores,
      String mhz,
      String flags,
      @JsonProperty("user_hz") int userHz,
      String hvm) {}

  public record HostMemoryUsage(long total, long used, long free, long available) {}

  public record SwapUsage(long total, long used, long free) {}

  /**
   * @param avail what is free for users other than root
   */
  public record RootUsage(long total, long used, long free, long avail) {
    static final RootUsage UNKNOWN = new RootUsage(0, 0, 0, 0);
  }

  public record KsmUsage(long shared) {}

  /**
   * @param mode efi or legacy-bios
   */
  public record BootInfo(String mode) {}

  public record KernelInfo(String sysname, String release, String version, String machine) {}
}
