/** The conversation with a CA. Only this package uses acme4j, which is loaded on first use. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.acme.client;
