/** The API methods for replication jobs, and the calls between source and target. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.replication;
