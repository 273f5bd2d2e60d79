/** Authenticates the users of the host with PAM. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.pam;
