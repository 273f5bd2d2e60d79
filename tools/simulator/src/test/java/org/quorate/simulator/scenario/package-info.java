/** Scenarios: recorded ones where available, and our own. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.scenario;
