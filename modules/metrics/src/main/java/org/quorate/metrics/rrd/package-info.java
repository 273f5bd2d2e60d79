/** Round-robin archives: how samples are consolidated into minutes and longer steps. */
@org.jspecify.annotations.NullMarked
package org.quorate.metrics.rrd;
