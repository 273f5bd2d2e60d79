/** Random runs of the HA manager, and proof that each invariant detects its violations. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.ha;
