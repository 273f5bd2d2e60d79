/** Ceph on a lab's nodes, and the observation of a failover on it. */
@org.jspecify.annotations.NullMarked
package org.quorate.lab.ceph;
