/** Editing of roles and access control lists. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.acl;
