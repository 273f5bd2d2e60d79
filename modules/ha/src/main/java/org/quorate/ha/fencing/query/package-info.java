/** Asks a missing node over all networks whether it fences itself. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.fencing.query;
