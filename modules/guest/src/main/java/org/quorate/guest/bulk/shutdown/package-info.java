/** The ordered shutdown of all guests and nodes of a cluster. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.bulk.shutdown;
