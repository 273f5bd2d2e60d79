/** Reading files and streams into memory, always with a size limit. */
@org.jspecify.annotations.NullMarked
package org.quorate.model.io;
