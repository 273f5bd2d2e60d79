package org.quorate.api.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Secret;
import org.quorate.storage.scan.Scan;

/** {@code /nodes/{node}/scan}: discovers resources that can back a storage. */
final class ScanMethods implements MethodSet {
  private static final String SCAN = "/nodes/{node}/scan";
  private static final Type SERVER = Type.matching("[A-Za-z0-9_][A-Za-z0-9_.:-]{0,252}");

  private final Scan scan;

  ScanMethods(Scan scan) {
    this.scan = scan;
  }

  @Override
  public List<Method> methods() {
    Parameters server = Parameters.builder().required("server", SERVER, "Server address").build();
    return List.of(
        new Method(
            Verb.GET,
            SCAN,
            "List the available scan methods.",
            Parameters.none(),
            Permission.anyUser(),
            call -> {
              List<Map<String, Object>> rows = new ArrayList<>();
              for (String name : List.of("cifs", "iscsi", "lvm", "lvmthin", "nfs", "zfs")) {
                rows.add(Map.of("method", name));
              }
              return rows;
            }),
        of(
            "nfs",
            "List the exports of an NFS server.",
            server,
            Answering.withList(Scan.ScannedExport.class, call -> scan.nfs(call.string("server")))),
        of(
            "cifs",
            "List the shares of a CIFS server.",
            Parameters.builder()
                .required("server", SERVER, "Server address")
                .optional("username", Type.text(100), "User name (default: guest access)")
                .optional("password", Type.text(256), "Password")
                .optional("domain", Type.text(100), "SMB domain")
                .build(),
            Answering.withList(Scan.ScannedShare.class, this::cifs)),
        of(
            "iscsi",
            "List the targets of an iSCSI portal.",
            Parameters.builder().required("portal", SERVER, "Server address").build(),
            Answering.withList(
                Scan.ScannedTarget.class, call -> scan.iscsi(call.string("portal")))),
        of(
            "lvm",
            "List the node's LVM volume groups.",
            Parameters.none(),
            Answering.withList(Scan.ScannedGroup.class, call -> scan.lvm())),
        of(
            "lvmthin",
            "List the thin pools of a volume group.",
            Parameters.builder().required("vg", Type.text(127), "Volume group name").build(),
            Answering.withList(
                Scan.ScannedThinPool.class, call -> scan.lvmThin(call.string("vg")))),
        of(
            "zfs",
            "List the node's ZFS pools and datasets.",
            Parameters.none(),
            Answering.withList(Scan.ScannedDataset.class, call -> scan.zfs())));
  }

  private static Method of(String name, String what, Parameters parameters, Handler handler) {
    return new Method(
        Verb.GET,
        SCAN + "/" + name,
        what,
        parameters,
        Permission.on("/storage", "Datastore.Allocate"),
        handler);
  }

  private List<Scan.ScannedShare> cifs(Call call) throws IOException {
    if (call.optional("username").isEmpty()) {
      return scan.cifs(call.string("server"), "");
    }
    return scan.cifs(
        call.string("server"),
        call.string("username"),
        Secret.of(call.optional("password").orElse("")),
        call.optional("domain").orElse(""));
  }
}
