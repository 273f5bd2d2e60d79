/** A node's own disks: what uses them, how healthy they are, and storages made of them. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.disks;
