@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs.client.pmxcfs;
