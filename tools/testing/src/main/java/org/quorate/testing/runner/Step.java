package org.quorate.testing.runner;

/**
 * One call of {@code classes} or {@code script} in a suite's function.
 *
 * @param number its position in that function
 * @param label distinguishes its units from those of the suite's other steps
 * @param definition its command, and the suite's preparation
 */
record Step(SuiteRow suite, int number, String label, String definition) {}
