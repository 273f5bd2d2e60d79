/** The network connections that storages need. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.traffic;
