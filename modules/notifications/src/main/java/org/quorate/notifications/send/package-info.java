/** The protocols of the targets: sendmail, SMTP, Gotify and webhooks. */
@NullMarked
package org.quorate.notifications.send;

import org.jspecify.annotations.NullMarked;
