/** A Ceph cluster whose daemons run on the cluster's own nodes: making it, changing it, health. */
@org.jspecify.annotations.NullMarked
package org.quorate.ceph;
