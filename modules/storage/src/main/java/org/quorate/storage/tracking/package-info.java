/** Which copies of a guest's disks change tracking may build on, and which backups are suspect. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.tracking;
