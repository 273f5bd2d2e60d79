/** Who was given what: {@code user.cfg}, and what follows from it. Touches nothing. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.access.users;
