/** The results of health checks. Pure values. */
@NullMarked
package org.quorate.health;

import org.jspecify.annotations.NullMarked;
