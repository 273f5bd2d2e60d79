package org.quorate.api.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.host.system.Services;
import org.quorate.model.Progress;

/** Records a host's units and a task's log. A power failure can be injected at any step. */
public final class FakeHost implements Services, Progress {
  /** Simulates a power failure, so nothing may catch it. */
  static final class PowerCut extends Error {
    private static final long serialVersionUID = 1;
  }

  /** The effect of starting the cluster file system. */
  interface Mount {
    void mount() throws IOException;
  }

  final List<String> services = new ArrayList<>();
  final List<String> log = new ArrayList<>();
  boolean corosyncStarts = true;
  Mount mount = () -> {};

  /** The number of steps before the power fails; negative for never. */
  int untilPowerCut = -1;

  private void happen(List<String> where, String what) {
    if (untilPowerCut-- == 0) {
      throw new PowerCut();
    }
    where.add(what);
  }

  @Override
  public void start(String unit) throws IOException {
    happen(services, "start " + unit);
    if (unit.equals(CLUSTERFS)) {
      mount.mount();
    }
  }

  @Override
  public void stop(String unit) {
    happen(services, "stop " + unit);
  }

  @Override
  public void restart(String unit) throws IOException {
    happen(services, "restart " + unit);
    if (unit.equals(CLUSTERFS)) {
      mount.mount();
    }
    if (unit.equals(COROSYNC) && !corosyncStarts) {
      throw new IOException("corosync does not start");
    }
  }

  @Override
  public void line(String text) {
    happen(log, text);
  }

  @Override
  public void warn(String text) {
    happen(log, "WARN " + text);
  }
}
