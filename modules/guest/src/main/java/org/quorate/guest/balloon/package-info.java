/** How much of its memory each guest is left with when their host runs short; decisions only. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.balloon;
