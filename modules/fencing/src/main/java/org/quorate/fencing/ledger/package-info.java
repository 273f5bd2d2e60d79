/**
 * The evidence about a lost node, and when it proves that the node is off. Pure: no clock, thread,
 * file or socket. {@link org.quorate.fencing.ledger.LedgerMachine} is the entry point.
 */
@NullMarked
package org.quorate.fencing.ledger;

import org.jspecify.annotations.NullMarked;
