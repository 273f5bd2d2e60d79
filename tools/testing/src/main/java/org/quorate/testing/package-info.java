/** What the tests of all modules share. Nothing here is installed. */
@NullMarked
package org.quorate.testing;

import org.jspecify.annotations.NullMarked;
