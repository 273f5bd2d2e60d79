/** The files of ACME in /etc/pve: accounts, plugins and the nodes' domains. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.acme.config;
