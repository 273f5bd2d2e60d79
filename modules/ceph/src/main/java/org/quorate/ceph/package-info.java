/**
 * A hyper-converged Ceph cluster, whose daemons run on the cluster's nodes: setup, changes and
 * health.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ceph;
