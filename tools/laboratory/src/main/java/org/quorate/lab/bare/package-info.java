/**
 * Bare nodes: network, mount, UTS and IPC namespaces with only Corosync and {@code
 * quorate-clusterfs}. They are light enough for measuring the file system in isolation, and for a
 * nemesis to inject hundreds of faults. They are independent of the lab of {@code ./lab up}.
 *
 * <p>The entry point is {@link org.quorate.lab.bare.BareCluster}.
 */
@NullMarked
package org.quorate.lab.bare;

import org.jspecify.annotations.NullMarked;
