/** The encryption keys of datastores. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.key;
