package org.quorate.tree.reference;

import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** An object that one configuration file defines and others can name. */
public record NamedObject(Kind kind, String name) {
  /** Each kind has its own names. */
  public enum Kind {
    NODE(Message.of("reference.noun.node", "node"), "/nodes/*"),
    GUEST(Message.of("reference.noun.guest", "guest"), "/vms/*"),
    STORAGE(Message.of("reference.noun.storage", "storage"), "/storage/*"),
    POOL(Message.of("reference.noun.pool", "pool"), "/pool/*"),
    USER(Message.of("reference.noun.user", "user"), "/access"),
    TOKEN(Message.of("reference.noun.api-token", "API token"), "/access"),
    GROUP(Message.of("reference.noun.group", "group"), "/access/groups/*"),
    ROLE(Message.of("reference.noun.role", "role"), "/access"),
    REALM(Message.of("reference.noun.realm", "realm"), "/access/realm/*"),
    HA_RESOURCE(Message.of("reference.noun.ha-resource", "HA resource"), "/vms/*"),
    HA_GROUP(Message.of("reference.noun.ha-group", "HA group"), "/"),
    TARGET(Message.of("reference.noun.target", "target"), "/mapping/notifications"),
    JOB(Message.of("reference.noun.job", "job"), "/"),
    PCI_MAPPING(Message.of("reference.noun.pci-mapping", "PCI mapping"), "/mapping/pci/*"),
    USB_MAPPING(Message.of("reference.noun.usb-mapping", "USB mapping"), "/mapping/usb/*"),
    DIRECTORY_MAPPING(
        Message.of("reference.noun.directory-mapping", "directory mapping"), "/mapping/dir/*"),
    CPU_MODEL(Message.of("reference.noun.cpu-model", "CPU model"), "/mapping/cpu/*"),
    BRIDGE(Message.of("reference.noun.bridge", "bridge"), "/"),
    SNIPPET(Message.of("reference.noun.snippet", "snippet"), "/"),
    /** Its name is in lower case, as are those of the next two. */
    ALIAS(Message.of("reference.noun.alias", "alias"), "/"),
    IP_SET(Message.of("reference.noun.ip-set", "IP set"), "/"),
    SECURITY_GROUP(Message.of("reference.noun.security-group", "security group"), "/");

    private final Message noun;
    private final String accessPath;

    Kind(Message noun, String accessPath) {
      this.noun = noun;
      this.accessPath = accessPath;
    }

    Message noun() {
      return noun;
    }

    public NamedObject named(String name) {
      return new NamedObject(this, name);
    }
  }

  /** The ACL path whose privileges decide who may know of this object. */
  public String accessPath() {
    return kind.accessPath.replace("*", name.substring(name.indexOf(':') + 1));
  }

  /** As in messages: {@code storage 'nas'}. */
  @Override
  public String toString() {
    return label().text();
  }

  public Message label() {
    return label(kind.noun, name);
  }

  /** As in messages: {@code storage 'local'}. */
  public static Message label(Message noun, String name) {
    return Message.of("reference.object", "{noun} '{name}'", noun, Quoted.of(name));
  }
}
