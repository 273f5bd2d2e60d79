package org.quorate.guest.migration.live;

import org.quorate.guest.migration.StageOutcome;

/** What came of a stage of a migration, and why. */
record StageResult(StageOutcome answer, String why) {
  static StageResult of(StageOutcome answer) {
    return new StageResult(answer, "");
  }
}
