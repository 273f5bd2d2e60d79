package org.quorate.guest.migration.live;

import org.quorate.guest.migration.Answer;

/** What came of a stage of a migration, and why. */
record StageResult(Answer answer, String why) {
  static StageResult of(Answer answer) {
    return new StageResult(answer, "");
  }
}
