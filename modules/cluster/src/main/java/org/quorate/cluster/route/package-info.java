/** Reaches a node over another network when its usual address does not answer. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.route;
