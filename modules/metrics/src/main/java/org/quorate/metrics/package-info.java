/** Metric history and export to metric servers. */
@org.jspecify.annotations.NullMarked
package org.quorate.metrics;
