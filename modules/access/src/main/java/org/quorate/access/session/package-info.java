/** Authentication tickets and CSRF tokens. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.session;
