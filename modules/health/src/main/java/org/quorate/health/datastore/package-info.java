/** The scheduled maintenance of datastores, and its results in {@code /etc/pve}. */
@org.jspecify.annotations.NullMarked
package org.quorate.health.datastore;
