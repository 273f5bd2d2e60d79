/** Responses to the challenges http-01 and dns-01. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.acme.challenge;
