/** Replaces the keys that a removed node still has. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.rekey;
