/** Compares the rules and the scheduling arithmetic with recorded decisions of the original. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.placement;
