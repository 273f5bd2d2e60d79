package org.quorate.guest.qemu;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host's processor, as far as guests notice it.
 *
 * @param flags as {@code /proc/cpuinfo} lists them
 * @param family its number there; 0 when it tells none
 */
public record HostCpu(Set<String> flags, int family) {
  private static final Pattern FAMILY = Pattern.compile("(?m)^cpu family\\s*:\\s*([0-9]{1,4})$");

  /** The third generation of EPYC, which addresses more memory than those before. */
  private static final int MILAN = 25;

  public HostCpu {
    flags = Set.copyOf(flags);
  }

  /** Reads any text of {@code /proc/cpuinfo}. */
  public static HostCpu of(String cpuinfo) {
    Matcher family = FAMILY.matcher(cpuinfo);
    return new HostCpu(CpuFlags.of(cpuinfo), family.find() ? Integer.parseInt(family.group(1)) : 0);
  }

  /**
   * Whether it can run guests itself. Opening /dev/kvm proves nothing: there are kernels where it
   * opens and no ordinary guest runs.
   */
  public boolean virtualizes() {
    return isAmd() || flags.contains("vmx");
  }

  /** Whether it virtualizes in AMD's way. */
  boolean isAmd() {
    return flags.contains("svm");
  }

  /**
   * The bit of a memory address that asks an EPYC to encrypt; QEMU compares it with the processor's
   * own word (CPUID 0x8000001f) and refuses another one.
   */
  int encryptionBit() {
    return family == 0 || family >= MILAN ? 51 : 47;
  }
}
