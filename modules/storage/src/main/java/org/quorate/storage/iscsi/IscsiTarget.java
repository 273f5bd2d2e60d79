package org.quorate.storage.iscsi;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.storage.StorageDefinition;

/**
 * The iSCSI target of a storage.
 *
 * @param portal an address with an optional port
 */
record IscsiTarget(String portal, String name) {
  private static final String PORT = "3260";

  /**
   * @throws InvalidInput when storage.cfg does not name one
   */
  static IscsiTarget of(StorageDefinition storage) {
    String portal = storage.needed("portal");
    String name = storage.needed("target");
    if (!portal.matches("[A-Za-z0-9_\\[][A-Za-z0-9_.:\\[\\]-]{0,254}")) {
      throw new InvalidInput(
          Message.of(
              "storage.iscsi.invalid-portal",
              "storage '{storage}': '{value}' is not a valid portal: use ADDRESS or ADDRESS:PORT",
              storage.id(),
              Quoted.of(portal)));
    }
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9.:_-]{0,222}")) {
      throw new InvalidInput(
          Message.of(
              "storage.iscsi.invalid-target",
              "storage '{storage}': '{value}' is not a valid target: see 'pvesm scan iscsi {portal}'",
              storage.id(),
              Quoted.of(name),
              portal));
    }
    return new IscsiTarget(portal, name);
  }

  /** The portal with its port, as open-iscsi writes it. */
  String endpoint() {
    return portal.matches(".*[^:]:[0-9]{1,5}") ? portal : portal + ":" + PORT;
  }

  /** A LUN's URL for QEMU and its tools. */
  String address(int lun) {
    return "iscsi://" + portal + "/" + name + "/" + lun;
  }
}
