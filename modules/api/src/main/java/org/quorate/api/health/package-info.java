/** The methods of health checks, incidents, metrics and notifications. */
@NullMarked
package org.quorate.api.health;

import org.jspecify.annotations.NullMarked;
