package org.quorate.cluster.acme.challenge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ReadLimit;
import org.xbill.DNS.TSIG;

/** Reads {@code key "NAME" { algorithm ALGORITHM; secret "BASE64"; };}. */
final class TsigKeyFile {
  private static final ReadLimit LIMIT = ReadLimit.kibibytes(16);

  /** Base64 may contain {@code //}, so strings and unquoted secrets match first, as group 1. */
  private static final Pattern VALUE_OR_COMMENT =
      Pattern.compile("(\"[^\"]*+\"|\\bsecret\\s++[\\w+/=]++\\h*+;)|(?:#|//).*|/\\*(?s:.*?)\\*/");

  private TsigKeyFile() {}

  /** The refusal quotes neither the file nor its path, which may be a secret given by mistake. */
  static TSIG read(Path file) {
    try {
      return parse(Files.isRegularFile(file) ? LIMIT.readString(file) : "");
    } catch (IOException unreadable) {
      throw invalid();
    }
  }

  static TSIG parse(String text) {
    String code = VALUE_OR_COMMENT.matcher(text).replaceAll("$1 ");
    try {
      return new TSIG(value(code, "algorithm"), value(code, "key"), value(code, "secret"));
    } catch (IllegalArgumentException unusable) {
      throw invalid();
    }
  }

  private static String value(String code, String keyword) {
    Matcher statement =
        Pattern.compile("(?:^|[;{])\\s*+" + keyword + "\\s++\"?([\\w.+/=-]++)\"?\\s*+[;{]")
            .matcher(code);
    if (!statement.find()) {
      throw invalid();
    }
    return statement.group(1);
  }

  private static Refused invalid() {
    return new Refused(
        Message.of(
            "acme.tsig-key",
            "the file of NSUPDATE_KEY is missing on this node, or contains no TSIG key: create it"
                + " with 'tsig-keygen NAME'"));
  }
}
