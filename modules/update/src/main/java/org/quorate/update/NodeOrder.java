package org.quorate.update;

/** What a run asks of one node. Each node reads its order from the run, so it survives restarts. */
public enum NodeOrder {
  NONE,
  DOWNLOAD,
  INSTALL,
  REBOOT;

  /**
   * The leader cannot withdraw an order from a node that does not report, since it may be rebooting
   * already. A node that reports again gives the leader this time to do so.
   */
  public static final long WITHDRAWAL_MS = 10_000;

  /**
   * @param idle whether the node runs no guest and no task, and all nodes are online. The leader
   *     has checked that, but some seconds ago
   * @param reportingMs for how long the node has reported to this attempt without interruption
   */
  public static NodeOrder of(
      UpdateRun run, String node, String bootId, boolean idle, long reportingMs, long nowMs) {
    if (run.state().hasEnded() || !run.hasBegun(nowMs)) {
      return NONE;
    }
    boolean aborting = run.state() == UpdateRun.State.ABORTING;
    return run.nodes().stream()
        .filter(progress -> progress.node().equals(node))
        .findFirst()
        .map(progress ->
            switch (progress.step()) {
              case DOWNLOAD -> aborting ? NONE : DOWNLOAD;
              case INSTALL -> idle ? INSTALL : NONE;
              case REBOOT ->
                  idle && reportingMs >= WITHDRAWAL_MS && progress.bootId().equals(bootId)
                      ? REBOOT
                      : NONE;
              case PENDING, CHECK, EVACUATE, RECHECK, VERIFY, RETURN, DONE -> NONE;
            })
        .orElse(NONE);
  }
}
