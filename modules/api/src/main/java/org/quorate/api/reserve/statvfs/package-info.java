/** The free space of a file system, from the C library. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.reserve.statvfs;
