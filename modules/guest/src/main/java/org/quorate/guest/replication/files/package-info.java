/** What a node remembers of the replicas that it keeps. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.replication.files;
