/** What a node that is alive fails to provide for guests, and since when; pure decisions. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.impairment;
