/** Tests of the rolling update in the simulator. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.update;
