/** Copies of guests' disks on other nodes: the jobs that make them. */
@org.jspecify.annotations.NullMarked
package org.quorate.model.replication;
