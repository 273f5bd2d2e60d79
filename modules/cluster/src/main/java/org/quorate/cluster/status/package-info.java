/** The status that each node publishes, and the cluster-wide resource lists built from it. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.status;
