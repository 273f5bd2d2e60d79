/** Discovery of backing stores for storages: exports, shares, targets, volume groups. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.scan;
