/**
 * The nodes' own Ceph cluster after the loss of a node: tells Ceph what it would otherwise learn
 * from its timeouts.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.fencing.ceph;
