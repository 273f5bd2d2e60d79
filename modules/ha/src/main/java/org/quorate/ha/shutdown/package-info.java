/**
 * The decisions of a node that shuts down: how long it waits for its own guests, and how long it
 * keeps its vote for the guests of other nodes. See docs/internals/design/0010-leases.md.
 */
@NullMarked
package org.quorate.ha.shutdown;

import org.jspecify.annotations.NullMarked;
