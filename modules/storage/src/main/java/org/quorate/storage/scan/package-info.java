/** What there is to make storages of: exports, shares, targets, volume groups. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.scan;
