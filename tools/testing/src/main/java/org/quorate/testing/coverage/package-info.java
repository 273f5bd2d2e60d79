/** Collects JaCoCo's data for {@code ./check --coverage}. */
package org.quorate.testing.coverage;
