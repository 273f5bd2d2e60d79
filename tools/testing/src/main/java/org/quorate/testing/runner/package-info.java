/**
 * Selects, schedules and measures the units of {@code ./check}, and keeps their verdicts. Uses the
 * JDK only, because it is run from source.
 */
package org.quorate.testing.runner;
