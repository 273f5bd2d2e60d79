/** What keeps guests from starting on this node, and which guests wait to be started. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.start;
