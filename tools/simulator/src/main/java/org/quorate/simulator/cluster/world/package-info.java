/** Joins the HA simulator's world to that of the cluster file system. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.cluster.world;
