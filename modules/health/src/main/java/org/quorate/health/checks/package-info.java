/** The health checks. */
@NullMarked
package org.quorate.health.checks;

import org.jspecify.annotations.NullMarked;
