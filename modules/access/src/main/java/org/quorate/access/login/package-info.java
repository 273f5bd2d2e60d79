/** Password login with two-factor authentication, and its log. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.login;
