/** Random runs of the HA manager, and proof that each invariant notices what it is for. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.ha;
