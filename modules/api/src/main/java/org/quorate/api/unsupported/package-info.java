/** The read methods of features that Quorate does not have, as long as their answer is empty. */
@NullMarked
package org.quorate.api.unsupported;

import org.jspecify.annotations.NullMarked;
