/** The methods below {@code /access} and their permission rules. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.access;
