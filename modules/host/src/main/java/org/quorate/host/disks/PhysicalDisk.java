package org.quorate.host.disks;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A disk or partition of a node.
 *
 * @param size in bytes
 * @param used LVM, ZFS, mounted, partitions or a file system; empty if it is unused
 * @param parent the disk of a partition
 * @param osdid the first of its Ceph OSDs; -1 for none
 * @param wearout the remaining life, in percent
 */
public record PhysicalDisk(
    String devpath,
    long size,
    String type,
    boolean gpt,
    boolean mounted,
    Optional<String> used,
    @JsonInclude(Include.NON_EMPTY) String model,
    @JsonInclude(Include.NON_EMPTY) String serial,
    @JsonInclude(Include.NON_EMPTY) String vendor,
    @JsonInclude(Include.NON_EMPTY) String wwn,
    @Nullable String parent,
    int osdid,
    @JsonInclude(Include.NON_EMPTY) List<Integer> osdidList,
    @Nullable String health,
    OptionalInt wearout) {}
