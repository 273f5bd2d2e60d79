/** Handlebars templates for message texts and webhooks. */
@NullMarked
package org.quorate.notifications.template;

import org.jspecify.annotations.NullMarked;
