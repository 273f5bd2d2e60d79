/** Login through an OpenID Connect provider. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.openid;
