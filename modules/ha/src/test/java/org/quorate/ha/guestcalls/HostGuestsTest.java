package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.testing.LingeringWriter;

/** Tests virtual machines, which {@code qm} manages. */
class HostGuestsTest extends HostGuestsContract {
  private static final ServiceId VM = ServiceId.parse("vm:9102");

  HostGuestsTest() {
    super(VM);
  }

  @Test
  void aVmWithPendingWritesIsLeftWhereItIs() throws IOException {
    Guests guests = guests();
    Path pidFile = run().resolve(VM.name() + ".pid");
    try (LingeringWriter qemu = LingeringWriter.onFile(pidFile, directory.resolve("disk"))) {
      assertThat(guests.attached(Set.of(VM))).containsExactly(VM);
      qemu.crash();
      assertThat(guests.attached(Set.of(VM))).containsExactly(VM);
      assertThat(guests.obstacle(VM)).isPresent();

      Thread.currentThread().interrupt(); // ends the waits for the writes
      assertThat(guests.stop(VM, 0)).isFalse();
      assertThat(guests.move(VM, new NodeName("node2"), false)).isFalse();
      assertThat(guests.start(VM)).isFalse();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(failures).hasSize(3).allMatch(why -> why.contains("may be pending"));

      qemu.complete();
      assertThat(guests.move(VM, new NodeName("node2"), false)).as("%s", failures).isTrue();
    }
  }
}
