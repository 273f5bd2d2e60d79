/** Replication: its jobs, when they run and how they are doing. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.replication;
