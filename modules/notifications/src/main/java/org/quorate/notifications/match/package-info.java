/** The rules by which matchers select notifications. */
@NullMarked
package org.quorate.notifications.match;

import org.jspecify.annotations.NullMarked;
