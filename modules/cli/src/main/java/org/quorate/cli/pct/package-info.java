/** {@code pct}: containers. */
@NullMarked
package org.quorate.cli.pct;

import org.jspecify.annotations.NullMarked;
