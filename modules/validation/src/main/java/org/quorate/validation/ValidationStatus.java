package org.quorate.validation;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.observed.ValidationReport;
import org.quorate.ha.observed.ValidationResult;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * The last validation, and what it says about the cluster now.
 *
 * @param time when it began, in seconds since 1970; left out if there was none
 * @param note what is new, has changed or could not be tested
 * @param declared the bridges that are not meant to connect the nodes, each with its kind
 * @param running the node on which a validation runs
 * @param leftovers the test VMs of ended runs that could not be removed yet
 */
public record ValidationStatus(
    @Nullable Long time,
    long seconds,
    List<NodeName> nodes,
    List<ValidationResult> results,
    List<ValidationReport.NodeHardware> hardware,
    @Nullable Message note,
    Map<String, String> declared,
    @Nullable NodeName running,
    List<VmId> leftovers) {

  /** IP addresses, MAC addresses, URLs, and whatever has the form of a domain name. */
  private static final Pattern ADDRESS =
      Pattern.compile(
          "[a-z]+://[^\\s'\"]+|\\b[0-9]{1,3}(\\.[0-9]{1,3}){3}\\b|(?<![\\w:])\\p{XDigit}{0,4}(:\\p{XDigit}{0,4}){2,7}(?![\\w:])"
              + "|\\b([A-Za-z0-9-]+\\.){2,}[A-Za-z]{2,}\\b");

  /**
   * For a bug report: the errors of other programs may name servers.
   *
   * @param servers the host names that the configuration has
   */
  ValidationStatus withoutAddresses(Collection<String> servers) {
    UnaryOperator<String> hide =
        text -> {
          String hidden = ADDRESS.matcher(text).replaceAll("[address]");
          for (String server : servers) {
            hidden =
                hidden.replaceAll(
                    "(?<![\\w.-])" + Pattern.quote(server) + "(?![\\w-])", "[address]");
          }
          return hidden;
        };
    return new ValidationStatus(
        time,
        seconds,
        nodes,
        results.stream()
            .map(one ->
                new ValidationResult(
                    one.check(),
                    one.subject(),
                    one.nodes(),
                    one.outcome(),
                    Message.verbatim(hide.apply(one.detail().text())),
                    one.remedy()))
            .toList(),
        hardware,
        note,
        declared,
        running,
        leftovers);
  }
}
