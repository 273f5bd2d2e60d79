package org.quorate.corosync.renewal;

import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.NodeName;

/** What a node without quorum is to do about its corosync.conf. */
public sealed interface Verdict {
  /** Keep it: nobody has a newer one, so this is not what keeps the node outside. */
  record Current() implements Verdict {}

  /** Take this one over and start Corosync with it. */
  record Take(CorosyncConf conf, NodeName from) implements Verdict {}

  /**
   * Stay outside: the cluster removed this node.
   *
   * @param version of the configuration without it
   * @param from a node with quorum
   */
  record Removed(long version, NodeName from) implements Verdict {}

  /**
   * Keep it for now, and ask again.
   *
   * @param why a part of a sentence: what speaks against the newer one
   */
  record Undecided(long newest, String why) implements Verdict {}
}
