/** Decides which of a moving disk's two volumes is its guest's, and when the other may go. */
@NullMarked
package org.quorate.guest.diskmove;

import org.jspecify.annotations.NullMarked;
