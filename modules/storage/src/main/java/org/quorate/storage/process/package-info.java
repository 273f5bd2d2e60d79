/** Queries with a deadline, for storages that may hang. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.process;
