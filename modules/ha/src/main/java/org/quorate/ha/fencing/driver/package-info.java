/** Maintains the ledgers of the other nodes: runs fence agents and records the evidence. */
@NullMarked
package org.quorate.ha.fencing.driver;

import org.jspecify.annotations.NullMarked;
