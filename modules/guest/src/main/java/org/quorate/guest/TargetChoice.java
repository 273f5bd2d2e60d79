package org.quorate.guest;

import java.io.IOException;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** Chooses a migration's target, or throws {@link Refused} if no node is suitable now. */
@FunctionalInterface
public interface TargetChoice {
  NodeName make() throws IOException;
}
