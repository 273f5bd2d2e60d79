/** The closing counts of {@code ./check}. Uses the JDK only, because it is run from source. */
package org.quorate.testing.report;
