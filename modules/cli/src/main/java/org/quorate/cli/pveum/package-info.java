/** {@code pveum}: users, tokens, groups, roles and permissions. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.pveum;
