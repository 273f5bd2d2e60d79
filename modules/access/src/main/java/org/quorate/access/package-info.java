/** Users, realms, API tokens, two-factor authentication and privileges. */
package org.quorate.access;
