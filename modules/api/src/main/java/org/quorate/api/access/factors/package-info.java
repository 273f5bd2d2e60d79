/** Second factors: what a user has besides a password. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.access.factors;
