package org.quorate.testing.runner;

/** What a unit's verdict is worth, in the order in which units run. */
enum Standing {
  /** Whether or not its inputs have changed since. */
  FAILED,
  MISSING,
  /** It passed with other inputs. */
  OUTDATED,
  CURRENT
}
