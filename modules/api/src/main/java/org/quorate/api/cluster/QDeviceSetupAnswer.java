package org.quorate.api.cluster;

import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;

/** The answer to a request to set up a QDevice. */
public sealed interface QDeviceSetupAnswer {
  /** A task sets it up over SSH. */
  record OverSsh(@JsonValue String upid) implements QDeviceSetupAnswer {}

  /**
   * A step of the manual setup.
   *
   * @param done the QDevice's address, after the last step
   * @param paste otherwise, the command to run on the QDevice host
   * @param answer the parameter that takes its output
   */
  record QDeviceStep(@Nullable String done, @Nullable String paste, @Nullable String answer)
      implements QDeviceSetupAnswer {}
}
