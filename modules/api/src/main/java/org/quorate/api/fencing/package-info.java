/** An operator's work with fence devices: checks, switching nodes, confirming a loss, drills. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.fencing;
