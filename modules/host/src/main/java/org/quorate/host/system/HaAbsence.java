package org.quorate.host.system;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.quorate.host.command.HostCommands;

/** Whether the host goes down while quorate-ha does not run, so that nobody stops HA's guests. */
public record HaAbsence(HostCommands host) implements BooleanSupplier {
  @Override
  public boolean getAsBoolean() {
    try {
      return host.output(List.of("systemctl", "is-system-running")).strip().equals("stopping")
          && Set.of("inactive", "failed")
              .contains(host.output(List.of("systemctl", "is-active", "quorate-ha")).strip());
    } catch (IOException noSystemd) {
      return false;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
