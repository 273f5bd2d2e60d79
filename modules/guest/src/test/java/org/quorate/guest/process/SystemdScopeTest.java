package org.quorate.guest.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.model.VmId;

class SystemdScopeTest {
  private static final VmId VM = new VmId(100);
  private static final List<String> QEMU = List.of("qemu-system-x86_64", "-id", "100");

  @Test
  void withoutSystemdQemuIsRunAsItIs() {
    assertThat(SystemdScope.argv(VM, List.of("CPUQuota=50%"), QEMU, false, 0)).isEqualTo(QEMU);
  }

  @Test
  void withSystemdItGetsAScopeThatOutlivesTheDaemons() {
    assertThat(SystemdScope.argv(VM, List.of("CPUQuota=50%"), QEMU, true, 35))
        .containsExactly(
            "systemd-run",
            "--quiet",
            "--scope",
            "--collect",
            "--slice=qemu",
            "--unit=vm-100-z",
            "--description=VM 100",
            "--property=Before=quorate-guest-scopes.target",
            "--property=CPUQuota=50%",
            "--",
            "qemu-system-x86_64",
            "-id",
            "100");
  }
}
