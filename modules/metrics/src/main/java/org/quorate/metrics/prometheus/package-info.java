/** The text format of Prometheus, and the metric names of prometheus-pve-exporter. */
@NullMarked
package org.quorate.metrics.prometheus;

import org.jspecify.annotations.NullMarked;
