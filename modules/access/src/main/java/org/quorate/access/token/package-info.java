/** API tokens: creation, limits and verification. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.token;
