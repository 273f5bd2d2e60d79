package org.quorate.api.firewall;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.firewall.lockout.LockoutGuard;
import org.quorate.firewall.overview.FirewallOverview;

/** All methods of the firewall. */
public record FirewallMethods(FirewallOverview overview, LockoutGuard lockout)
    implements MethodSet {
  @Override
  public List<Method> methods() {
    return Stream.of(
            new FileMethods(overview.store(), lockout::ofChanges),
            new ControlMethods(overview.firewall(), lockout),
            new StatusMethods(overview),
            new FirewallLogMethods(overview.store(), overview.firewall().log()))
        .flatMap(set -> set.methods().stream())
        .toList();
  }
}
