/** The methods for the replicas that this cluster keeps for others. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.replicas;
