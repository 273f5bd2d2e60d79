package org.quorate.remote.plan;

import java.util.Locale;

/** What an administrator can do with a plan. */
public enum RunKind {
  TEST,
  SWITCHOVER,
  FAILOVER,
  FAILBACK;

  /** As the subcommand is named. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
