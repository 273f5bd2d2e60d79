package org.quorate.api.qemu;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import org.quorate.model.Message;

/** The command line that would start a VM. */
public sealed interface QemuCommandAnswer {
  record Arguments(@JsonValue List<String> words) implements QemuCommandAnswer {}

  /** With the VM's requirements that the node does not meet. */
  record CheckedQemuCommand(List<String> words, List<Message> missing)
      implements QemuCommandAnswer {}
}
