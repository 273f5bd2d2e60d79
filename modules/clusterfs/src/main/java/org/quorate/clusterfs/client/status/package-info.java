/**
 * The status that each node's API daemon publishes about its guests, storages, tasks and itself.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs.client.status;
