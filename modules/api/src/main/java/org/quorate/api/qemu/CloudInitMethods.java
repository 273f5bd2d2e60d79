package org.quorate.api.qemu;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.GuestView;
import org.quorate.api.guests.PendingOption;
import org.quorate.api.rights.VolumeRights;
import org.quorate.model.Message;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.VolumeId;
import org.quorate.vm.cloudinit.CloudInit;
import org.quorate.vm.files.VmConfigStore;

/** The methods for a guest's cloud-init drive. */
final class CloudInitMethods {
  private static final String DRIVE = QemuMethods.GUEST + "/cloudinit";
  private static final Permission MAY_LOOK = Permission.on("/vms/{vmid}", "VM.Audit");

  private final CloudInit cloudInit;
  private final VmConfigStore configs;

  CloudInitMethods(CloudInit cloudInit, VmConfigStore configs) {
    this.cloudInit = cloudInit;
    this.configs = configs;
  }

  List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            DRIVE,
            "List the cloud-init options with their current and pending values.",
            Parameters.none(),
            MAY_LOOK,
            Answering.withList(PendingOption.class, this::pending)),
        new Method(
            Verb.PUT,
            DRIVE,
            "Regenerate the cloud-init drive; a running VM sees a media change.",
            Parameters.none(),
            Permission.on("/vms/{vmid}", "VM.Config.Cloudinit"),
            this::update),
        new Method(
            Verb.GET,
            DRIVE + "/dump",
            "Get a generated cloud-init configuration file.",
            Parameters.builder()
                .required("type", Type.oneOf("user", "network", "meta"), "Configuration type")
                .build(),
            MAY_LOOK.and(
                Permission.guarded(
                    "for a custom snippet, VM.Config.Cloudinit and the right to use the snippet",
                    this::requireSnippet)),
            this::dump));
  }

  private List<PendingOption> pending(Call call) throws IOException {
    return cloudInit.rows(call.vmid()).stream()
        .map(row ->
            new PendingOption(
                row.key(),
                row.value().map(value -> GuestOptions.json(row.key(), value)),
                row.pending().map(value -> GuestOptions.json(row.key(), value)),
                row.deleted() ? 1 : 0))
        .toList();
  }

  /** No other method shows a snippet's content, and snippets often hold credentials. */
  private void requireSnippet(Call call) throws IOException {
    Optional<String> snippet = snippet(call);
    if (snippet.isPresent()) {
      String guest = "/vms/" + call.vmid();
      if (!call.may(guest, "VM.Config.Cloudinit")) {
        throw ApiException.denied(
            Message.of("cloudinit.snippet-privilege", "{path}, VM.Config.Cloudinit", guest));
      }
      VolumeRights.require(call, VolumeId.parse(snippet.get()), new VolumeRights.Use.Snippet());
    }
  }

  private Optional<String> snippet(Call call) throws IOException {
    String custom = configs.require(call.vmid()).get("cicustom").orElse("");
    return Optional.ofNullable(
        PropertyString.parse(custom, "user").asMap().get(call.string("type")));
  }

  private Object dump(Call call) throws IOException {
    String text = cloudInit.text(call.vmid(), call.string("type"));
    return snippet(call).isPresent() ? text : GuestView.cloudInit(call, text);
  }

  private @Nullable Object update(Call call) throws IOException, InterruptedException {
    cloudInit.update(call.vmid());
    return null;
  }
}
