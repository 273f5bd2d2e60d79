/** Sends metrics to InfluxDB and Graphite servers. */
@org.jspecify.annotations.NullMarked
package org.quorate.metrics.push;
