/** The health checks, incidents and backups as Prometheus metrics. */
@NullMarked
package org.quorate.health.metrics;

import org.jspecify.annotations.NullMarked;
