package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.HostProcess;

/**
 * Determines the running guests from their pid files and processes, which also works while
 * quorate-api is down. A reused pid is detected by its command line. An exiting process counts as
 * running until all its threads have exited, since it may still write.
 */
public final class RunningGuests {
  private final Path run;
  private final Path proc;

  public RunningGuests(Path run, Path proc) {
    this.run = run;
    this.proc = proc;
  }

  /**
   * Whether the guest runs here; false also if the files cannot be read, and for a QEMU that waits
   * for an incoming migration.
   */
  public boolean runs(ServiceId sid) {
    return hasQemu(sid) && !Files.exists(mark(sid));
  }

  /** Whether a QEMU waits here for the guest's incoming migration. */
  public boolean arrives(ServiceId sid) {
    return Files.exists(mark(sid)) && hasQemu(sid);
  }

  private Path mark(ServiceId sid) {
    return run.resolve(sid.name() + ".incoming");
  }

  private boolean hasQemu(ServiceId sid) {
    if (!GuestType.VM.matches(sid)) {
      return false;
    }
    try {
      String pid = ReadLimit.DEFAULT.readString(run.resolve(sid.name() + ".pid")).strip();
      if (!pid.matches("[1-9][0-9]{0,9}")) {
        return false;
      }
      HostProcess process = new HostProcess(proc.resolve(pid));
      List<String> words = process.commandLine();
      return words.isEmpty()
          ? process.hangsAtItsEnd()
          : words.getFirst().contains("qemu") || words.getFirst().contains("kvm");
    } catch (IOException gone) {
      return false;
    }
  }
}
