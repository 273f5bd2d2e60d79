/** Writes logins to syslog, where fail2ban and CrowdSec read them. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.syslog;
