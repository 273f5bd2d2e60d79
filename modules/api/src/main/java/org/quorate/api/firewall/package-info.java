/** The methods below {@code firewall}, for the cluster, nodes and guests. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.firewall;
