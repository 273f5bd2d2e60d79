/** Realms of OpenID Connect: users who log in at a provider, which vouches for them. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.access.openid;
