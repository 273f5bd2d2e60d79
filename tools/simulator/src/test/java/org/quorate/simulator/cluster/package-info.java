/** Random runs of whole clusters, and proof that the simulator finds what each rule prevents. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.cluster;
