/** Authentication realms: {@code domains.cfg} and the built-in realm {@code pve}. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.realm;
