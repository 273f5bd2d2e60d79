/** The subcommands and output formats that {@code qm} and {@code pct} share. */
@NullMarked
package org.quorate.cli.guests;

import org.jspecify.annotations.NullMarked;
