package org.quorate.ha.guestcalls.host;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.quorate.ha.guestcalls.LocalApi;
import org.quorate.ha.readiness.network.GuestProbes;
import org.quorate.model.ServiceId;

/** Asks guests' agents by {@code qm guest cmd ID ping}. */
public final class GuestAgent implements GuestProbes.Agent {
  private static final int FAILED = 500;

  private final Path programs;
  private final HostProgram program;
  private final Duration margin;

  /**
   * @param programs of {@code qm}: {@code /usr/sbin}
   * @param run for what it says: {@code /run/quorate}
   * @param margin what the program may take beside the agent
   */
  public GuestAgent(Path programs, Path run, Duration margin) {
    this.programs = programs;
    this.program = new HostProgram(run);
    this.margin = margin;
  }

  @Override
  public void ping(ServiceId guest, Duration limit) throws IOException, InterruptedException {
    HostProgram.Ended end =
        program.run(
            "ha-agent-" + guest.name(),
            List.of(programs.resolve("qm").toString(), "guest", "cmd", guest.name(), "ping"),
            limit.plus(margin));
    if (!end.ok()) {
      throw new LocalApi.Refused(FAILED, end.said());
    }
  }
}
