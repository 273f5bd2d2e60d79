/** Queries that combine the metrics of several nodes. */
@org.jspecify.annotations.NullMarked
package org.quorate.metrics.query;
