/** Applies the permission rules of a new guest to one that another cluster sends. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.admission;
