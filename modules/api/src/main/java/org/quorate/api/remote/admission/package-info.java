/** Checks and translates the definition of a guest that another cluster sends. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.admission;
