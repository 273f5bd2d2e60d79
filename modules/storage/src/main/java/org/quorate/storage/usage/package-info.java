/** Which guests use a volume, under any name; checked before a volume is freed or renamed. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.usage;
