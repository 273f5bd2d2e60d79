/** The rules for guests that are held while their node has no lease. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.hold;
