/** The cluster's files without a node that left it. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.cluster.departure;
