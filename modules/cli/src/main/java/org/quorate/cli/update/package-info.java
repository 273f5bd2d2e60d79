/** The command {@code quorate update}. */
@NullMarked
package org.quorate.cli.update;

import org.jspecify.annotations.NullMarked;
