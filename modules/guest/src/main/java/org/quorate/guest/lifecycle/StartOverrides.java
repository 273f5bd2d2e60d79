package org.quorate.guest.lifecycle;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.MachineType;
import org.quorate.guest.qemu.ForcedCpu;

/**
 * What one start takes instead of the guest's own options, which stay as they are.
 *
 * @param machine as the option {@code machine}
 * @param cpu what QEMU's {@code -cpu} says
 */
public record StartOverrides(Optional<String> machine, Optional<String> cpu) {
  /** An ordinary start. */
  public static final StartOverrides NOTHING =
      new StartOverrides(Optional.empty(), Optional.empty());

  public StartOverrides {
    machine.ifPresent(MachineType::parse);
    cpu.ifPresent(ForcedCpu::require);
  }

  /** A guest's options with it. */
  SortedMap<String, String> over(SortedMap<String, String> values) {
    SortedMap<String, String> now = new TreeMap<>(values);
    machine.ifPresent(type -> now.put("machine", type));
    cpu.ifPresent(text -> now.put(ForcedCpu.KEY, text));
    return now;
  }
}
