/** The claims that say which of two clusters may run a guest: their files, and their exchange. */
@org.jspecify.annotations.NullMarked
package org.quorate.remote.ownership;
