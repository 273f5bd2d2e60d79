/** What the firewall does on a node, for a guest and in the cluster, as the API reports it. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.overview;
