/** The encodings of chunks, indexes and manifests. */
@org.jspecify.annotations.NullMarked
package org.quorate.datastore.format;
