/** The methods that migrate guests to another cluster, and those that receive them. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.migration;
