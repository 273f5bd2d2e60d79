/** Handles guests whose node cannot reach one of their storages; pure decisions. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.storage;
