/** The rolling update: its state, and the pure machine that advances it. */
@NullMarked
package org.quorate.update;

import org.jspecify.annotations.NullMarked;
