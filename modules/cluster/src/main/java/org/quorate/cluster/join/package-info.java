/**
 * What a node that joins is told and asked, as values and decisions; touches neither files nor
 * hosts.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.join;
