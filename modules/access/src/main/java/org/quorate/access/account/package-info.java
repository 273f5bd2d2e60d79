/** Editing of users and groups. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.account;
