/**
 * The network configuration in {@code /etc/network/interfaces}: pending changes, reload and
 * rollback.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.host.network;
