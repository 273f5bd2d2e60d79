/** A directory of deduplicated backups. The entry point is {@link Datastore}. */
@org.jspecify.annotations.NullMarked
package org.quorate.datastore;
