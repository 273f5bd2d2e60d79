/** No seed violates an invariant, and every invariant can fail. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.clusterfs;
