/** Users, realms, API tokens, two-factor authentication and privileges. */
@org.jspecify.annotations.NullMarked
package org.quorate.access;
