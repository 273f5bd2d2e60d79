package org.quorate.api;

import org.jspecify.annotations.Nullable;

/** Limits the space that a call may use. The table applies them after all permission checks. */
@FunctionalInterface
public interface Quotas {
  /** No limits. */
  Quotas NONE = (method, call) -> method.handler().answer(call);

  /** Runs the method's handler under the limits of the caller. */
  @Nullable Object answer(Method method, Call call) throws Exception;
}
