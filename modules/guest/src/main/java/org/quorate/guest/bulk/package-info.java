/** Starting and shutting down many guests of a node in their order; decisions only. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.bulk;
