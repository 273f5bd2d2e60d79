package org.quorate.cluster.acme.client;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.spec.SecretKeySpec;
import org.quorate.cluster.acme.challenge.ChallengeResponse;
import org.quorate.cluster.acme.config.AcmeAccount;
import org.quorate.cluster.acme.config.OrderPlan;
import org.quorate.cluster.pki.KeyPairs;
import org.quorate.model.Explained;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.shredzone.acme4j.Account;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Certificate;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Metadata;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeLazyLoadingException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.exception.AcmeUserActionRequiredException;

/** The requests to one CA. After an IOException, a request may have had its effect. */
public final class CaClient {
  private static final URI ALREADY_REVOKED =
      URI.create("urn:ietf:params:acme:error:alreadyRevoked");

  private interface Conversation<T> {
    T run(Session session) throws AcmeException, IOException, InterruptedException;
  }

  private final String directory;
  private final CaTransport transport;

  CaClient(String directory, CaTransport transport) {
    this.directory = directory;
    this.transport = transport;
  }

  public AcmeMetadata metadata() throws IOException, InterruptedException {
    return converse(session -> {
      Metadata meta = session.getMetadata();
      return new AcmeMetadata(
          meta.getTermsOfService().map(URI::toString).orElse(null),
          meta.getWebsite().map(URL::toString).orElse(null),
          List.copyOf(meta.getCaaIdentities()),
          meta.isExternalAccountRequired());
    });
  }

  public AcmeAccount register(Registration request) throws IOException, InterruptedException {
    AcmeMetadata meta = metadata();
    String terms = meta.termsOfService();
    if (terms != null && request.terms().isEmpty()) {
      throw new Refused(
          Message.of(
              "acme.terms-required",
              "the CA requires that you accept its terms of service: read {url}, and pass that URL"
                  + " as 'tos_url'",
              CaOrder.quoted(terms)));
    }
    if (meta.externalAccountRequired() && request.binding().isEmpty()) {
      throw new Refused(
          Message.of(
              "acme.binding-required",
              "the CA requires an external account binding: set 'eab-kid' and 'eab-hmac-key'"));
    }
    KeyPair key = KeyPairs.rsa(KeyPairs.AUTHORITY_BITS);
    return converse(session -> {
      AccountBuilder builder = new AccountBuilder().useKeyPair(key);
      request.contacts().forEach(builder::addEmail);
      request.terms().ifPresent(_ -> builder.agreeToTermsOfService());
      // acme4j would choose by the key's length, but some CAs accept only HS256.
      request
          .binding()
          .ifPresent(binding ->
              builder
                  .withKeyIdentifier(
                      binding.keyId(), new SecretKeySpec(binding.key().revealBytes(), "HMAC"))
                  .withMacAlgorithm("HS256"));
      Account account = builder.create(session);
      return AcmeAccount.of(directory, account.getLocation().toString(), request.terms(), key)
          .withDetails(account.getJSON().toString());
    });
  }

  /** Replaces the contacts if there are any, and returns the account as the CA has it. */
  public AcmeAccount update(AcmeAccount stored, List<String> contacts)
      throws IOException, InterruptedException {
    return converse(session -> {
      Account account = login(session, stored).getAccount();
      if (!contacts.isEmpty()) {
        Account.EditableAccount change = account.modify();
        change.getContacts().clear();
        contacts.forEach(change::addEmail);
        change.commit();
      }
      return stored.withDetails(account.getJSON().toString());
    });
  }

  public void deactivate(AcmeAccount account) throws IOException, InterruptedException {
    converse(session -> {
      login(session, account).getAccount().deactivate();
      return true;
    });
  }

  /** Validates the domains, and returns the chain of a new certificate for the key. */
  public List<X509Certificate> order(
      OrderPlan plan, KeyPair key, Supplier<ChallengeResponse> responses, Progress log)
      throws IOException, InterruptedException {
    return converse(
        session -> new CaOrder(plan, responses, log).run(login(session, plan.account()), key));
  }

  /** Also succeeds if the certificate was revoked before. */
  public void revoke(AcmeAccount account, X509Certificate certificate)
      throws IOException, InterruptedException {
    converse(session -> {
      try {
        Certificate.revoke(login(session, account), certificate, null);
      } catch (AcmeServerException refused) {
        if (!refused.getType().equals(ALREADY_REVOKED)) {
          throw refused;
        }
      }
      return true;
    });
  }

  private static Login login(Session session, AcmeAccount account) throws IOException {
    return session.login(URI.create(account.location()).toURL(), account.key());
  }

  private <T> T converse(Conversation<T> conversation) throws IOException, InterruptedException {
    try {
      return conversation.run(new CaProvider(transport).session(URI.create(directory)));
    } catch (AcmeException
        | AcmeLazyLoadingException
        | AcmeProtocolException
        | IllegalArgumentException failed) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      Throwable cause = ErrorText.innermost(failed);
      Message why =
          cause instanceof Explained
              ? ErrorText.message(cause)
              : Message.verbatim(CaOrder.quoted(ErrorText.describe(cause)));
      if (cause instanceof AcmeUserActionRequiredException required) {
        why = withInstructions(why, required.getProblem());
      }
      throw new ExplainedIOException(
          Message.of(
              "acme.request-failed",
              "the request to the ACME server {url} failed: {cause}",
              CaOrder.quoted(directory),
              why),
          failed);
    }
  }

  /** Only that page tells how to accept changed terms of service (RFC 8555, section 7.3.3). */
  private static Message withInstructions(Message why, Problem problem) {
    return problem
        .getInstance()
        .map(url ->
            Message.of(
                "acme.action-required",
                "{cause}; follow the CA's instructions at {url}",
                why,
                CaOrder.quoted(url.toString())))
        .orElse(why);
  }
}
