/**
 * The nemesis for the whole product: HA guests on all nodes, while one node at a time has a fault.
 * {@link org.quorate.lab.nemesis.cluster.ClusterNemesis} runs it.
 */
@NullMarked
package org.quorate.lab.nemesis.cluster;

import org.jspecify.annotations.NullMarked;
