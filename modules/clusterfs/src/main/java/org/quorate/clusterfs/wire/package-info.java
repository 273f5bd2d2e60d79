/**
 * The bytes on the wire, as pmxcfs sends them (docs/internals/pmxcfs-protocol.md, sections 2, 4,
 * 5.4, 6, 7 and 10). Everything little-endian; whatever does not parse exactly is refused with
 * {@link org.quorate.model.InvalidInput}.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.clusterfs.wire;
