package org.quorate.cluster.config;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.quorum.VoteInfo;
import org.quorate.corosync.quorum.VoteQuorum;
import org.quorate.linux.process.Deadline;

/**
 * Corosync reloads a moment after corosync.conf is written. A command that changes votes ends only
 * then, so that the next one finds them counted.
 */
public record AppliedVotes(Predicate<CorosyncConf> isApplied, Duration limit) {
  public static final AppliedVotes OF_THIS_NODE =
      new AppliedVotes(AppliedVotes::isAppliedHere, Duration.ofSeconds(60));

  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * Call it without the configuration's lock, whose release needs quorum.
   *
   * @return a warning if the votes do not count in time
   */
  public Optional<String> await(CorosyncConf written) throws InterruptedException {
    Deadline deadline = Deadline.after(limit);
    while (!isApplied.test(written)) {
      if (deadline.hasPassed()) {
        return Optional.of(
            "Corosync has not applied the new votes yet: see 'pvecm status' and 'quorate doctor'");
      }
      Thread.sleep(POLL);
    }
    return Optional.empty();
  }

  /** As {@link #await}, for a command that has nothing to roll back: it fails after the limit. */
  public void require(CorosyncConf written) throws IOException, InterruptedException {
    Optional<String> late = await(written);
    if (late.isPresent()) {
      throw new IOException("corosync.conf was changed, but " + late.get());
    }
  }

  private static boolean isAppliedHere(CorosyncConf written) {
    try (Cmap cmap = Cmap.connect();
        Cfg cfg = Cfg.connect();
        VoteQuorum votes = VoteQuorum.connect()) {
      int order = Long.compareUnsigned(cmap.configVersion(), written.configVersion());
      int self = cfg.localNodeId();
      Optional<Integer> counted = votes.info(self).map(VoteInfo::nodeVotes);
      return order > 0
          || order == 0
              && written.nodes().stream()
                  .filter(node -> node.nodeId() == self)
                  .allMatch(node -> counted.equals(Optional.of(node.votes())));
    } catch (CorosyncUnavailable down) {
      return true; // it reads the file when it starts
    }
  }
}
