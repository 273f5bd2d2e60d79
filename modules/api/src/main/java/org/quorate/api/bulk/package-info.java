/**
 * The API methods for bulk actions and the cluster shutdown, and their requests to HA and other
 * nodes.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.api.bulk;
