/** The recorded identities of the cluster and its guests, which tell whose something is. */
@org.jspecify.annotations.NullMarked
package org.quorate.tree.identity;
