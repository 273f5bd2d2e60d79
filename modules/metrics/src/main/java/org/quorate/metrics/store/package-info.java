/** Keeps the metric history of one node in round-robin files. */
@org.jspecify.annotations.NullMarked
package org.quorate.metrics.store;
