/** Creating a cluster, joining it and removing nodes, with crash recovery. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.membership;
