/** The phases of a run of a recovery plan, as a pure state machine. */
@org.jspecify.annotations.NullMarked
package org.quorate.remote.plan.machine;
