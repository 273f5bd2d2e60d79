package org.quorate.storage.key;

import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Secret;

/**
 * A key as it is stored and exported. It can be typed from paper: case and white space do not
 * matter, and the fingerprint is its checksum.
 */
public final class KeyText {
  private static final Pattern FORM =
      Pattern.compile(
          "beginquoratedatastorekey-++key:([0-9a-f]{64})fingerprint:([0-9a-f:]{23})-++end");

  private KeyText() {}

  public static Secret format(DatastoreKey key) {
    String digits = HexFormat.of().formatHex(key.master().revealBytes());
    return Secret.of(
        "-----BEGIN QUORATE DATASTORE KEY-----\nKey:"
            + digits.replaceAll(".{8}", " $0")
            + "\nFingerprint: "
            + key.fingerprint()
            + "\n-----END QUORATE DATASTORE KEY-----\n");
  }

  /**
   * @throws InvalidInput which quotes nothing of the text
   */
  public static DatastoreKey parse(Secret text) {
    Matcher form = FORM.matcher(text.reveal().replaceAll("[\\s\\h]", "").toLowerCase(Locale.ROOT));
    if (!form.find()) {
      throw new InvalidInput(
          Message.of(
              "datastore.key.malformed",
              "this is not a complete datastore key: use the four lines that 'pvesm key export' wrote. Keys of Proxmox Backup Server are not supported"));
    }
    DatastoreKey key = new DatastoreKey(Secret.of(HexFormat.of().parseHex(form.group(1))));
    if (!key.fingerprint().equals(form.group(2))) {
      throw new InvalidInput(
          Message.of(
              "datastore.key.checksum",
              "the key does not match its fingerprint: check it for typing errors, or use another copy"));
    }
    if (form.find()) {
      throw new InvalidInput(
          Message.of("datastore.key.several", "the text contains several keys: give only one"));
    }
    return key;
  }
}
