@org.jspecify.annotations.NullMarked
package org.quorate.storage.archive;
