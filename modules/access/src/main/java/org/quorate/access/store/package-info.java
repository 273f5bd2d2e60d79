/** Reads, caches and edits {@code user.cfg} and the files with passwords and token secrets. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.store;
