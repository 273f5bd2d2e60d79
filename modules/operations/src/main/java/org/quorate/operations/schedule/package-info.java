/** Periodic jobs of a daemon, and the calendar of the jobs in {@code jobs.cfg}. */
@org.jspecify.annotations.NullMarked
package org.quorate.operations.schedule;
