/**
 * A guest's disks on another node as they were at one moment, decided: what the source sends next
 * ({@link org.quorate.guest.replication.Round}, {@link org.quorate.guest.replication.Basis}) and
 * what the target makes of it ({@link org.quorate.guest.replication.Replica}).
 */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.replication;
