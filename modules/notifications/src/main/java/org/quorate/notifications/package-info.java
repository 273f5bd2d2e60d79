/** Events, as the cluster log and the notification targets get them. */
@NullMarked
package org.quorate.notifications;

import org.jspecify.annotations.NullMarked;
