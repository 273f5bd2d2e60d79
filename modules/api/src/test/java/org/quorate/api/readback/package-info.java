/** What is written through the method table comes back from every method that shows it. */
@NullMarked
package org.quorate.api.readback;

import org.jspecify.annotations.NullMarked;
