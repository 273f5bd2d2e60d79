/** Free space on the database's file system: keeps the reserve filled, and warns. */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs.space;
