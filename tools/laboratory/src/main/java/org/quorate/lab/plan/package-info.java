/**
 * The specification of a lab: its nodes, networks, addresses, ports and files. It uses no processes
 * or sockets.
 */
@NullMarked
package org.quorate.lab.plan;

import org.jspecify.annotations.NullMarked;
