/** Corosync's links of a running cluster, changed in steps that never lose the ring. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.link;
