/** Downloads from web servers on a user's behalf, and the addresses that they must not reach. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.download;
