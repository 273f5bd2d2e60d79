package org.quorate.api.firewall;

import java.util.ArrayList;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.firewall.config.FileKind;
import org.quorate.firewall.config.Macro;
import org.quorate.firewall.edit.AliasEditor;
import org.quorate.firewall.edit.ChangeGuard;
import org.quorate.firewall.edit.FirewallReference;
import org.quorate.firewall.edit.FirewallStore;
import org.quorate.firewall.edit.IpSetEditor;
import org.quorate.firewall.edit.OptionEditor;
import org.quorate.firewall.edit.RuleEditor;
import org.quorate.firewall.edit.SecurityGroupEditor;
import org.quorate.model.GuestType;

/** The methods that read and change the firewall files. */
public record FileMethods(FirewallStore store, Guards guards) implements MethodSet {
  /** The guard of a call that changes the rules of hosts; {@code override} is a parameter. */
  @FunctionalInterface
  public interface Guards {
    ChangeGuard of(Call call, String override);
  }

  record FirewallMacro(String macro, String descr, List<Macro.MacroService> services) {}

  @Override
  public List<Method> methods() {
    FileScope cluster = FileScope.cluster(guards);
    List<MethodSet> sets =
        new ArrayList<>(
            List.<MethodSet>of(
                new SecurityGroupMethods(cluster, new SecurityGroupEditor(store)),
                new RuleMethods(cluster, new RuleEditor(store), true),
                () -> List.of(macros())));
    for (FileScope scope :
        List.of(
            cluster,
            FileScope.host(guards),
            FileScope.guest(GuestType.VM, store),
            FileScope.guest(GuestType.CONTAINER, store))) {
      sets.add(new FirewallOptionMethods(scope, new OptionEditor(store)));
      sets.add(new RuleMethods(scope, new RuleEditor(store), false));
      if (scope.kind() != FileKind.HOST) {
        sets.add(new AliasMethods(scope, new AliasEditor(store)));
        sets.add(new IpSetMethods(scope, new IpSetEditor(store)));
        sets.add(() -> List.of(references(scope)));
      }
    }
    return sets.stream().flatMap(set -> set.methods().stream()).toList();
  }

  private static Method macros() {
    return new Method(
        Verb.GET,
        FileScope.CLUSTER + "/macros",
        "List the firewall macros.",
        Parameters.none(),
        Permission.anyUser(),
        Answering.withList(
            FirewallMacro.class,
            _ ->
                Macro.all().stream()
                    .map(macro ->
                        new FirewallMacro(macro.name(), macro.description(), macro.written()))
                    .toList()));
  }

  private Method references(FileScope scope) {
    return scope.read(
        "/refs",
        "List the aliases and IP sets that rules can use.",
        Parameters.builder()
            .optional("type", Type.oneOf("alias", "ipset"), "Only this kind")
            .build(),
        Answering.withList(
            FirewallReference.class,
            call ->
                FirewallReference.usableIn(store, scope.file().of(call)).stream()
                    .filter(row ->
                        call.optional("type").map(row.type().name()::equalsIgnoreCase).orElse(true))
                    .toList()));
  }
}
