/** The commands {@code quorate doctor} and {@code quorate incidents}. */
@NullMarked
package org.quorate.cli.health;

import org.jspecify.annotations.NullMarked;
