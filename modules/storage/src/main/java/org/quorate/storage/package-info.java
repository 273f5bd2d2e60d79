/** The model of storage.cfg and of volume names, without I/O. Sub-packages access the files. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage;
