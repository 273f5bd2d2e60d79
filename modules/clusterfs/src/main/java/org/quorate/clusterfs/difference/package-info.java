/** Human-readable differences between two contents of a file, in the unified format of diff(1). */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs.difference;
