package org.quorate.offsite.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.qemu.DeviceTopology;
import org.quorate.vm.qemu.RunningHardware;

/** The description of a running VM is input from another cluster. */
class LiveVmTest {
  private static final LiveVm VM =
      new LiveVm(
          new NodeName("node1"),
          new RunningHardware(
              "pc-q35-7.2",
              true,
              1 << 20,
              Map.of("net0", 9000),
              DeviceTopology.parse("generation=3,processors=2,dimms=512,net1=pci.1/0x7.0"),
              Set.of("ide2")),
          true,
          Set.of("avx2", "sse4_2"));

  private static LiveVm with(String key, String value) {
    Map<String, String> details = new HashMap<>(VM.details());
    details.put(key, value);
    return LiveVm.parse(details);
  }

  private static VmConfig config(String text) {
    return VmConfig.parse(text.getBytes(UTF_8));
  }

  @Test
  void itArrivesUnchanged() {
    assertThat(LiveVm.parse(VM.details())).isEqualTo(VM);
  }

  @Test
  void noPartAddsAPropertyToQemusCommandLine() {
    Map.of(
            "machine", "pc-q35-7.2,dump-guest-core=on",
            "memory", "1024,slots=4",
            "mtus", "net0=1500,mq=on",
            "ejected", "ide2,media=disk",
            "arrangement", "generation=3,net0=pci.0/0x5.0,mq=on")
        .forEach((key, value) ->
            assertThatThrownBy(() -> with(key, value), key).isInstanceOf(InvalidInput.class));
  }

  @Test
  void anOverriddenCpuIsRefused() {
    for (String arrangement : List.of("cpu=host", "generation=3,cpu=host%2C%2Bvmx")) {
      assertThatThrownBy(() -> with("arrangement", arrangement))
          .hasMessageContaining("--force-cpu");
    }
  }

  @Test
  void theHardwareStaysWithinTheAdmittedConfiguration() {
    VM.requireWithin(config("cores: 2\n"));
    assertThatThrownBy(() -> VM.requireWithin(config("cores: 4\nvcpus: 1\n")))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("'vcpus'");
    assertThatThrownBy(() -> VM.requireWithin(config("cores: 2\nkvm: 0\n")))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("'kvm'");
  }

  @Property
  void anyTextIsRefusedOrReadBackTheSame(@ForAll String text) {
    VM.details()
        .forEach((key, value) -> {
          for (String damaged : List.of(text, value + text, value + "," + text)) {
            try {
              LiveVm read = with(key, damaged);
              assertThat(LiveVm.parse(read.details())).isEqualTo(read);
            } catch (InvalidInput refused) {
              assertThat(refused).message().isNotBlank();
            }
          }
        });
  }
}
