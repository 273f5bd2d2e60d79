/** Realms of LDAP and Active Directory: users whose passwords another server knows. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.access.directory;
