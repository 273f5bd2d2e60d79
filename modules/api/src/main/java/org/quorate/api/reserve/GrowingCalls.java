package org.quorate.api.reserve;

import java.util.Set;
import org.quorate.api.Call;
import org.quorate.api.Method;

/** The calls that can make a guest configuration grow, and so need free space in /etc/pve. */
final class GrowingCalls {
  private static final String GUESTS = "/nodes/{node}/qemu";

  /** The methods below it count like those of VMs. */
  private static final String CONTAINERS = "/nodes/{node}/lxc";

  private static final String GUEST = GUESTS + "/{vmid}";

  /** The methods that create a guest configuration, or can add more than a few lines to one. */
  private static final Set<String> GROWING =
      Set.of(
          "POST " + GUESTS,
          "POST " + GUEST + "/clone",
          "POST " + GUEST + "/config",
          "PUT " + GUEST + "/config",
          "POST " + GUEST + "/snapshot",
          "PUT " + GUEST + "/snapshot/{snapname}/config",
          "POST " + GUEST + "/snapshot/{snapname}/rollback");

  /** The parameters of a configuration change that set nothing. */
  private static final Set<String> REMOVING =
      Set.of("delete", "revert", "digest", "force", "background_delay");

  private GrowingCalls() {}

  /** Whether the call needs free space outside the reserve. */
  static boolean includes(Method method, Call call) {
    String path = method.path().replace(CONTAINERS, GUESTS);
    if (call.isRoot() || !GROWING.contains(method.verb() + " " + path)) {
      return false;
    }
    return !path.equals(GUEST + "/config") || !REMOVING.containsAll(call.all().keySet());
  }
}
