/** The API methods for cluster membership, links, the QDevice, clocks and certificates. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.cluster;
