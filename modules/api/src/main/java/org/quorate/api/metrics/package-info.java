/** The methods for metric history, metric export and metric servers. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.metrics;
