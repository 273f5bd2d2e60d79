package org.quorate.api.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.cluster.QDeviceSetupAnswer.QDeviceStep;
import org.quorate.cluster.qdevice.QDeviceSetup;
import org.quorate.operations.tasks.TaskBody;
import tools.jackson.core.type.TypeReference;

/** {@code /cluster/config/qdevice}: the cluster's QDevice. */
public final class QDeviceMethods implements MethodSet {
  private static final String PATH = "/cluster/config/qdevice";

  private final QDeviceSetup qdevice;

  public QDeviceMethods(QDeviceSetup qdevice) {
    this.qdevice = qdevice;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            PATH,
            "Get the QDevice status of this node.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            Answering.with(new TypeReference<Map<String, String>>() {}, call -> qdevice.status())),
        new Method(
            Verb.POST,
            PATH,
            "Set up a QDevice, using a host that runs corosync-qnetd.",
            Parameters.builder()
                .required("address", Type.text(1, 254), "Host name or address of the QDevice host")
                .optional(
                    "force", Type.BOOLEAN, "Set up the QDevice even if the number of nodes is odd")
                .optional(
                    "network", Type.text(64), "Connect from this node's address in this network")
                .optional(
                    "manual",
                    Type.BOOLEAN,
                    "Do not use SSH; print the commands to run on the QDevice host")
                .optional(
                    "authority",
                    Type.text(64 << 10),
                    "Manual setup: output of the first command that you ran on the QDevice host")
                .optional(
                    "certificate",
                    Type.text(64 << 10),
                    "Manual setup: output of the second command that you ran on the QDevice host")
                .build(),
            Permission.rootOnly(),
            Answering.with(QDeviceSetupAnswer.class, this::setUp)),
        new Method(
            Verb.DELETE,
            PATH,
            "Remove the QDevice.",
            Parameters.none(),
            Permission.rootOnly(),
            call -> remove()));
  }

  private QDeviceSetupAnswer setUp(Call call) throws IOException, InterruptedException {
    QDeviceSetup.Request request =
        new QDeviceSetup.Request(
            call.string("address"),
            call.optional("network"),
            call.flag("force", false),
            call.flag("manual", false),
            call.optional("authority"),
            call.optional("certificate"));
    return switch (qdevice.setUp(request)) {
      case QDeviceSetup.Step.Done(String address) -> new QDeviceStep(address, null, null);
      case QDeviceSetup.Step.OverSsh(TaskBody work) ->
          new QDeviceSetupAnswer.OverSsh(
              call.tasks().start("qdevicesetup", "", call.user(), work).toString());
      case QDeviceSetup.Step.Manual(String command, String answer) ->
          new QDeviceStep(null, command, answer);
    };
  }

  private @Nullable Object remove() throws IOException, InterruptedException {
    qdevice.remove();
    return null;
  }
}
