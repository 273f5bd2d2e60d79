/** The targets and matchers of {@code notifications.cfg}. */
@NullMarked
package org.quorate.notifications.config;

import org.jspecify.annotations.NullMarked;
