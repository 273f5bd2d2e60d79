/** Guests that run on a node from which a storage of theirs is away; pure decisions. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.storage;
