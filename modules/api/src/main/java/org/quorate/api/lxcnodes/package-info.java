/** The calls between the source and the target of a container's migration. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.lxcnodes;
