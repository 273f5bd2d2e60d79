package org.quorate.update;

/** What a run asks of one node. Each node reads its order from the run, so it survives restarts. */
public enum NodeOrder {
  NONE,
  DOWNLOAD,
  INSTALL,
  REBOOT;

  /**
   * @param idle whether the node runs no guest and no task, and all nodes are online. The leader
   *     has checked that, but some seconds ago
   */
  public static NodeOrder of(UpdateRun run, String node, String bootId, boolean idle, long nowMs) {
    if (run.state().hasEnded() || nowMs < run.startMs()) {
      return NONE;
    }
    boolean aborting = run.state() == UpdateRun.State.ABORTING;
    return run.nodes().stream()
        .filter(progress -> progress.node().equals(node))
        .findFirst()
        .map(
            progress ->
                switch (progress.step()) {
                  case DOWNLOAD -> aborting ? NONE : DOWNLOAD;
                  case INSTALL -> idle ? INSTALL : NONE;
                  case REBOOT -> idle && progress.bootId().equals(bootId) ? REBOOT : NONE;
                  case PENDING, CHECK, EVACUATE, RECHECK, VERIFY, RETURN, DONE -> NONE;
                })
        .orElse(NONE);
  }
}
