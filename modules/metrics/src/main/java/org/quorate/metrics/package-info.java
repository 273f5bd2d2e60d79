/** Metric history and export to metric servers. */
package org.quorate.metrics;
