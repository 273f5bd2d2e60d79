/** A node's network, disks, hardware and services. */
@org.jspecify.annotations.NullMarked
package org.quorate.host;
