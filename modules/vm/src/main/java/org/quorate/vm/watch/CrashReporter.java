package org.quorate.vm.watch;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.vm.runtime.QemuCrashes;

/** Shows a crash in the cluster log, and as a failed task in the VM's history. */
public record CrashReporter(Tasks tasks, Consumer<String> clusterLog)
    implements QemuCrashes.Listener {
  @Override
  public void crashed(VmId vmid, String summary, List<String> lastLines) {
    // On its own thread: a full disk or a stalled cluster must not delay the guest's restart.
    Thread.ofVirtual()
        .name("crash-" + vmid)
        .start(() -> {
          clusterLog.accept(summary);
          tasks.start(
              "qmcrash",
              vmid.toString(),
              UserId.ROOT,
              log -> {
                lastLines.forEach(log::line);
                throw new IOException(summary);
              });
        });
  }
}
