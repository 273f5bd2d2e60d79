package org.quorate.storage.block;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The empty pool {@code vms} of a running Ceph, written and read by QEMU's librbd. */
public final class RealCeph extends RealDevices {
  private final Path config;

  /**
   * Recreates the pool.
   *
   * @param config a {@code ceph.conf} with the administrator's key
   */
  public RealCeph(Path config) throws IOException {
    this.config = config;
    String delete = "delete vms vms --yes-i-really-really-mean-it";
    for (String line : List.of(delete, "create vms 8 8", "application enable vms rbd")) {
      List<String> argv = new ArrayList<>(List.of("ceph", "--conf", config.toString()));
      argv.addAll(List.of("osd", "pool"));
      argv.addAll(List.of(line.split(" ")));
      run(argv);
    }
  }

  @Override
  public List<String> devices() throws IOException {
    return run(List.of("rbd", "--conf", config.toString(), "--pool", "vms", "ls")).lines().toList();
  }

  @Override
  String address(String name) {
    return "rbd:vms/" + name + ":id=admin:conf=" + config;
  }
}
