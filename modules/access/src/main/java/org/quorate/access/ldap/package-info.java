/** LDAP and Active Directory realms: authentication and realm sync. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.ldap;
