/** Orders, renews and revokes the certificate of port 8006 through ACME (RFC 8555). */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.acme;
