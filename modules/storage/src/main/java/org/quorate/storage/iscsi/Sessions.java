package org.quorate.storage.iscsi;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.block.ProgramRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The host's sessions with a target, one for each of its portals (iscsiadm(8)). */
record Sessions(ProgramRunner programs, IscsiTarget target) {
  private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);

  /** In the lists of discovered targets, nodes and sessions: {@code PORTAL,GROUP TARGET}. */
  private static final Pattern PORTAL = Pattern.compile("(?:.* )?(\\S+),-?[0-9]+ (\\S+)(?: .*)?");

  /**
   * Logs in at every portal that has no session. Only the first session is waited for, so that a
   * path that is down delays nothing.
   *
   * @param discover whether to ask the configured portal for the others; else known ones are used
   * @throws IOException when there is no session afterwards
   */
  void login(boolean discover) throws IOException {
    Set<String> connected = listed("session");
    Set<String> portals = new LinkedHashSet<>();
    List<String> errors = new ArrayList<>();
    if (discover) {
      try {
        // Without "-o new", discovery would reset settings such as CHAP secrets in known records.
        portals.addAll(
            portals("discovery", "-t", "sendtargets", "-p", target.endpoint(), "-o", "new"));
      } catch (IOException unreachable) {
        errors.add(ErrorText.describe(unreachable));
      }
    }
    portals.addAll(listed("node"));
    List<String> ordered = new ArrayList<>(portals);
    if (ordered.remove(target.endpoint()) || ordered.isEmpty()) {
      ordered.add(errors.isEmpty() ? 0 : ordered.size(), target.endpoint());
    }
    ordered.removeAll(connected);
    boolean usable = !connected.isEmpty();
    for (String portal : ordered) {
      List<String> argv =
          new ArrayList<>(
              List.of("iscsiadm", "-m", "node", "-T", target.name(), "-p", portal, "--login"));
      if (usable) {
        argv.add("--no_wait");
      }
      try {
        programs.run(argv);
        usable = true;
      } catch (IOException failed) {
        errors.add(portal + ": " + ErrorText.describe(failed));
      }
    }
    if (!usable && listed("session").isEmpty()) { // a concurrent call may have logged in first
      throw new ExplainedIOException(
          Message.of(
              "storage.iscsi.login-failed",
              "cannot log in to iSCSI target '{target}': {errors}",
              target.name(),
              String.join("; ", errors)));
    }
    errors.forEach(
        error -> LOG.warn("a path to iSCSI target '{}' is down: {}", target.name(), error));
  }

  /** Makes the kernel notice new and enlarged LUNs. */
  void rescan() {
    try {
      programs.run(List.of("iscsiadm", "-m", "node", "-T", target.name(), "--rescan"));
    } catch (IOException failed) { // the host's existing disks still work
      LOG.warn("cannot rescan iSCSI target '{}': {}", target.name(), ErrorText.describe(failed));
    }
  }

  private Set<String> listed(String mode) {
    try {
      return portals(mode);
    } catch (IOException none) { // iscsiadm fails for an empty list
      return Set.of();
    }
  }

  private Set<String> portals(String... command) throws IOException {
    List<String> argv = new ArrayList<>(List.of("iscsiadm", "-m"));
    argv.addAll(List.of(command));
    Set<String> portals = new LinkedHashSet<>();
    for (String line : Initiator.lines(programs.run(argv))) {
      Matcher portal = PORTAL.matcher(line);
      if (portal.matches() && portal.group(2).equals(target.name())) {
        portals.add(portal.group(1));
      }
    }
    return portals;
  }
}
