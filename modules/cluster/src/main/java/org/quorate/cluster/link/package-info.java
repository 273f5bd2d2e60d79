/** Changes the Corosync links of a running cluster, in steps that never break the ring. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.link;
