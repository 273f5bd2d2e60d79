/** Storages that refuse a lost node: evidence that needs no power switch. */
@org.jspecify.annotations.NullMarked
package org.quorate.fencing.storage;
