package org.quorate.guest;

import org.quorate.guest.migration.Answer;

/** What came of a stage of a migration, and why. */
record Reply(Answer answer, String why) {
  static Reply of(Answer answer) {
    return new Reply(answer, "");
  }
}
