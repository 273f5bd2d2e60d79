/**
 * A point-in-time view of a cluster, read from its files: the input of explanations and forecasts.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.situation;
