package org.quorate.remote.pairing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;

/** A remote's section in {@code remotes.cfg}. A value is checked when it is used. */
public record Pairing(RemoteName name, Section section) {
  public static final String FILE = "remotes.cfg";
  static final String TYPE = "remote";

  /** The API token that was issued to the remote. */
  static final String ACCOUNT = "account";

  /** The remote's random identity, once it is known. */
  static final String CLUSTER = "cluster";

  /** A section without options. */
  static Pairing empty(RemoteName name) {
    return new Pairing(name, Section.of(TYPE, name.value()));
  }

  /** The sections that have the right type and a valid name. */
  static List<Pairing> in(SectionConfig file) {
    List<Pairing> found = new ArrayList<>();
    for (Section section : file.sections()) {
      try {
        if (section.type().equals(TYPE)) {
          found.add(new Pairing(new RemoteName(section.id()), section));
        }
      } catch (InvalidInput reportedAsNotice) {
        // It disables only itself.
      }
    }
    return found;
  }

  /** Whether this cluster can call the remote. */
  public boolean sends() {
    return section.get(RemoteOptions.ADDRESSES).isPresent();
  }

  /** The API token with which the remote calls this cluster. */
  public Optional<String> account() {
    return section.get(ACCOUNT);
  }

  public Optional<String> cluster() {
    return section.get(CLUSTER);
  }

  /**
   * @throws Refused if the value is not valid
   */
  <T> Optional<T> value(String key, Function<String, T> parser) {
    return checked(() -> section.get(key).map(parser));
  }

  Optional<Peer> peer() {
    return value(ACCOUNT, UserId::parse)
        .map(token -> new Peer(name, token.toString(), token.owner().toString()));
  }

  Mappings mappings() {
    return new Mappings(
        value(RemoteOptions.STORAGE_MAP, NameMapping::parse).orElse(NameMapping.SAME),
        value(RemoteOptions.BRIDGE_MAP, NameMapping::parse).orElse(NameMapping.SAME));
  }

  boolean isPinned() {
    return section.get(Pin.AUTHORITY_KEY).or(() -> section.get(Pin.CERTIFICATE_KEY)).isPresent();
  }

  /** Refuses an identity that differs from the recorded one. */
  void requireCluster(String identity) {
    if (cluster().filter(known -> !known.equals(identity)).isPresent()) {
      throw new Refused(
          Message.of(
              "remote.other-cluster",
              "remote '{remote}' is not the cluster that it was when it was paired. If that site was rebuilt, accept it with 'quorate remote set {remote} --new-cluster'",
              name));
    }
  }

  Endpoint endpoint(Secret token) {
    String addresses = section.get(RemoteOptions.ADDRESSES).orElse("");
    return checked(() ->
        new Endpoint(
            PeerAddress.parseAll(addresses, PeerAddress.DEFAULT_PORT),
            Pin.of(section.properties()),
            token));
  }

  private <T> T checked(Supplier<T> reader) {
    try {
      return reader.get();
    } catch (InvalidInput invalid) {
      throw new Refused(
          Message.of(
              "remote.invalid-section",
              "cannot use remote '{remote}': {cause}. Correct it with 'quorate remote set {remote}'",
              name,
              ErrorText.message(invalid)),
          invalid);
    }
  }

  /**
   * @throws Refused naming the parameter whose value is not valid
   */
  Pairing withOptions(Map<String, String> given, List<String> deleted) {
    Section changed = section;
    for (String key : deleted) {
      if (RemoteOptions.find(key).isEmpty() || key.equals(RemoteOptions.ADDRESSES)) {
        throw Refused.parameter(
            "delete",
            Message.of(
                "remote.not-deletable",
                "'{key}' is not an option that can be deleted",
                Quoted.of(key)));
      }
      changed = changed.without(key);
    }
    for (RemoteOption option : RemoteOptions.ALL) {
      String value = given.get(option.key());
      if (value != null) {
        try {
          option.check().accept(value);
          changed = changed.with(option.key(), value);
        } catch (InvalidInput invalid) {
          throw Refused.parameter(option.key(), ErrorText.message(invalid));
        }
      }
    }
    return new Pairing(name, changed);
  }

  Pairing withAccount(UserId token) {
    return new Pairing(name, section.with(ACCOUNT, token.toString()));
  }

  Pairing withCluster(String identity) {
    return new Pairing(name, section.with(CLUSTER, identity));
  }

  Pairing withoutCluster() {
    return new Pairing(name, section.without(CLUSTER));
  }

  /** With the endpoint's addresses and pin. */
  Pairing withEndpoint(Endpoint endpoint) {
    Section changed =
        section
            .with(
                RemoteOptions.ADDRESSES,
                String.join(",", endpoint.addresses().stream().map(PeerAddress::toString).toList()))
            .without(Pin.AUTHORITY_KEY)
            .without(Pin.CERTIFICATE_KEY);
    for (Map.Entry<String, String> pin : endpoint.pin().properties().entrySet()) {
      changed = changed.with(pin.getKey(), pin.getValue());
    }
    return new Pairing(name, changed);
  }
}
