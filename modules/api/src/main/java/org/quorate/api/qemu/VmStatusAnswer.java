package org.quorate.api.qemu;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;
import org.quorate.api.guests.StatusRow;

/** The status of one VM; a misplaced one has no HA state. */
record VmStatusAnswer(
    @JsonUnwrapped StatusRow guest,
    StatusRow.@Nullable HaManagement ha,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean agent) {}
