package org.quorate.ha.placement;

/** The purpose of a node selection. */
public enum Preference {
  /** A placed service: it stays unless a rule prefers another node. */
  NONE,
  /** An unplaced service: the node with the best score. */
  BEST_SCORE,
  /** Starting failed on the current node: the next one in order. */
  TRY_NEXT
}
