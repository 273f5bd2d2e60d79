/** The content of {@code user.cfg} and the privileges that follow from it. No I/O. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.users;
