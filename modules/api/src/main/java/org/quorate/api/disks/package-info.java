/** The API methods for a node's local disks. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.disks;
