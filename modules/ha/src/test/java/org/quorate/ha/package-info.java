/** Scenarios and transition tables of the HA state machines. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha;
