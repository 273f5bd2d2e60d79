/** Runs checks on their own threads and keeps their last results. */
@NullMarked
package org.quorate.health.run;

import org.jspecify.annotations.NullMarked;
