package org.quorate.access.tfa;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.quorate.access.store.AccessStore;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.PropertyString;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.FileReserve;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The second factors of all users, in a file that only root can read. Each node counts wrong codes
 * in memory, so that guessing cannot cause cluster writes.
 */
public final class SecondFactors {
  static final String PATH = "priv/quorate-tfa.json";

  /** This many wrong codes lock a user's factors. */
  static final int WRONG_MAX = 8;

  /** The lockout lasts an hour, unless it is lifted earlier. */
  static final long LOCK_SECONDS = 3600;

  /** How long a browser may take to register a key. */
  private static final long MAKING_SECONDS = 300;

  private static final int CHALLENGE_BYTES = 32;

  /** More concurrent key registrations than this indicate abuse. */
  private static final int MAKING_MAX = 1000;

  /** Ten security keys with long descriptions; a sixty-fourth of the file. */
  private static final int MAX_KIB_PER_USER = 16;

  private static final int CODES = 10;
  private static final int CODE_BYTES = 8;

  private static final Logger LOG = LoggerFactory.getLogger(SecondFactors.class);

  /** One user's attempts on this node. */
  private static final class Attempts {
    /** Wrong codes since the last correct one. */
    private int wrong;

    /** The time of the last wrong code, in seconds since 1970. */
    private long at;

    /**
     * For each TOTP factor the last accepted time step; for each security key its signature
     * counter.
     */
    private final Map<String, Long> steps = new HashMap<>();

    /** The WebAuthn challenges already answered, and when; each is accepted only once. */
    private final Map<String, Long> answered = new HashMap<>();
  }

  private final AccessStore files;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, Attempts> attempts = new HashMap<>();

  /** The challenges of key registrations in progress, by user. */
  private final Map<UserId, PendingKey> making = new HashMap<>();

  /** A registration challenge and its issue time. */
  private record PendingKey(String challenge, long at) {}

  public SecondFactors(AccessStore files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  /** By user, omitting users without factors. */
  public Map<String, List<Factor>> all() {
    Map<String, List<Factor>> all = decided(files);
    all.values().removeIf(List::isEmpty);
    return all;
  }

  public List<Factor> of(UserId user) {
    return all().getOrDefault(user.toString(), List.of());
  }

  /** A user's factors from Proxmox VE apply until the user's factors are changed here. */
  private static Map<String, List<Factor>> decided(AccessStore files) {
    Map<String, List<Factor>> all = foreign(files).orElseGet(TreeMap::new);
    FactorOverrides overrides = new FactorOverrides(files);
    own(files)
        .forEach((user, own) ->
            all.put(user, inEffect(user, own, all.getOrDefault(user, List.of()), overrides)));
    return all;
  }

  /** A user's own list, and Proxmox VE's with it once an override is outdated. */
  private static List<Factor> inEffect(
      String user, List<Factor> own, List<Factor> foreign, FactorOverrides overrides) {
    if (!FactorOverrides.isOverride(own) || !overrides.isOutdated(user)) {
      return own;
    }
    List<Factor> both = new ArrayList<>(own);
    both.removeIf(one -> foreign.stream().anyMatch(other -> other.id().equals(one.id())));
    both.addAll(foreign);
    return both;
  }

  /** The factors that were set or changed here. */
  static Map<String, List<Factor>> own(AccessStore files) {
    return FactorText.read(files.optionalText(PATH));
  }

  /** The factors of Proxmox VE; empty when their file is damaged. */
  static Optional<Map<String, List<Factor>>> foreign(AccessStore files) {
    return ProxmoxFactors.read(files.text(ProxmoxFactors.PATH));
  }

  /** Removes all factors of deleted users, so that a new user of the same name inherits none. */
  public static void forget(AccessStore files, Collection<UserId> users) {
    Map<String, List<Factor>> known = decided(files);
    boolean unknown = foreign(files).isEmpty();
    List<UserId> affected =
        users.stream().filter(user -> unknown || known.containsKey(user.toString())).toList();
    if (!affected.isEmpty()) {
      edit(files, affected, false, factors -> List.of());
    }
  }

  /**
   * Changes a user's factors.
   *
   * @throws Refused when they would grow beyond their share of the file
   */
  public void edit(UserId user, UnaryOperator<List<Factor>> edit) {
    edit(files, List.of(user), true, edit);
  }

  /**
   * @param withKeys whether an override also hides the users' present {@code keys}
   */
  private static void edit(
      AccessStore files, List<UserId> users, boolean withKeys, UnaryOperator<List<Factor>> edit) {
    // Read first: what is enrolled during the edit is not covered by its override.
    FactorOverrides overrides = new FactorOverrides(files);
    Map<String, List<Factor>> written = new HashMap<>();
    files.editText(
        PATH,
        text -> {
          Map<String, List<Factor>> all =
              FactorText.read(text.isEmpty() ? files.optionalText(PATH) : Optional.of(text));
          Optional<Map<String, List<Factor>>> foreign = foreign(files);
          for (UserId user : users) {
            String name = user.toString();
            List<Factor> listed = foreign.map(known -> known.get(name)).orElse(List.of());
            List<Factor> own = all.get(name);
            List<Factor> before = own == null ? listed : inEffect(name, own, listed, overrides);
            List<Factor> after = edit.apply(new ArrayList<>(before));
            requireRoom(user, before, after);
            all.put(name, after);
            // An empty list stays where it has to override Proxmox VE's file.
            if (after.isEmpty() && foreign.filter(known -> !known.containsKey(name)).isPresent()) {
              all.remove(name);
            }
          }
          written.putAll(all);
          return FactorText.write(all);
        },
        RestoredFactors::credentials);
    overrides.record(users, written, withKeys);
  }

  /**
   * Records what an override of 0.2.0 hides, at its user's first login. Without quorum the login
   * goes on, and a later one records it.
   */
  public void recordEarlierOverride(UserId user) {
    try {
      Map<String, List<Factor>> own = own(files);
      if (own.containsKey(user.toString()) && !FactorOverrides.isRecorded(files, user)) {
        new FactorOverrides(files).record(List.of(user), own, true);
      }
    } catch (Refused notNow) {
      LOG.warn(
          "cannot record that the Proxmox VE second factors of user '{}' were replaced, will"
              + " retry at the next login: {}",
          user,
          ErrorText.describe(notNow));
    }
  }

  private static void requireRoom(UserId user, List<Factor> before, List<Factor> after) {
    if (bytes(after) > Math.max(MAX_KIB_PER_USER << 10, bytes(before))) {
      throw new Refused(
          Message.of(
              "access.factor-size-limit",
              "the second factors of user '{user}' would exceed the limit of {max} KiB: delete one",
              user,
              MAX_KIB_PER_USER));
    }
  }

  private static int bytes(List<Factor> factors) {
    return FileReserve.bytes(FactorText.write(Map.of("", factors)));
  }

  /**
   * The WebAuthn relying party ID from datacenter.cfg; empty to use the host name in each node's
   * URL.
   */
  private Optional<String> domain() {
    return GuestSummary.parse(files.text("datacenter.cfg"))
        .get("webauthn")
        .map(value -> PropertyString.parse(value, "id"))
        .flatMap(setting -> setting.get("id"))
        .filter(domain -> !domain.isEmpty());
  }

  private String challenge() {
    byte[] bytes = new byte[CHALLENGE_BYTES];
    random.nextBytes(bytes);
    return SecurityKeys.encoded(bytes);
  }

  /**
   * The options with which a browser registers a security key; {@link #newKey} completes the
   * registration.
   */
  public synchronized Map<String, Object> keyOptions(UserId user) {
    making.values().removeIf(begun -> now() - begun.at() > MAKING_SECONDS);
    if (making.size() >= MAKING_MAX) {
      throw new Refused(
          Message.of(
              "access.webauthn-limit",
              "too many pending WebAuthn registrations: try again in a few minutes"));
    }
    String challenge = challenge();
    making.put(user, new PendingKey(challenge, now()));
    return SecurityKeys.creation(user, of(user), challenge, domain());
  }

  /**
   * The key that a browser registered with {@link #keyOptions}.
   *
   * @throws InvalidInput when the response is invalid or too late
   */
  public Factor newKey(UserId user, String id, String description, String answer) {
    PendingKey begun;
    synchronized (this) {
      begun = making.remove(user);
    }
    if (begun == null || now() - begun.at() > MAKING_SECONDS) {
      throw new InvalidInput(
          Message.of(
              "access.webauthn-expired",
              "the WebAuthn challenge is unknown or has expired: restart the registration"));
    }
    return SecurityKeys.made(id, description, now(), answer, begun.challenge(), domain());
  }

  /** The factors accepted for a login, by type, as the half ticket carries them. */
  public Map<String, Object> challenge(List<Factor> own) {
    Map<String, Object> challenge = new LinkedHashMap<>();
    for (Factor factor : Factor.usable(own)) {
      switch (factor) {
        case Factor.App app -> challenge.put(app.type(), true);
        case Factor.Recovery codes ->
            challenge.put(codes.type(), IntStream.range(0, codes.hashes().size()).toArray());
        case Factor.Key key ->
            challenge.computeIfAbsent(
                key.type(),
                type -> SecurityKeys.request(Factor.usable(own), challenge(), domain()));
        case Factor.Elsewhere other -> {}
      }
    }
    return challenge;
  }

  /** Generates recovery keys that replace the old ones; they are shown only once. */
  public List<String> newCodes(UserId user) {
    Set<String> codes = new LinkedHashSet<>();
    while (codes.size() < CODES) {
      byte[] bytes = new byte[CODE_BYTES];
      random.nextBytes(bytes);
      codes.add(HexFormat.of().formatHex(bytes).replaceAll("(.{4})(?=.)", "$1-"));
    }
    Set<String> hashes = new LinkedHashSet<>();
    codes.forEach(code -> hashes.add(hash(code)));
    edit(
        user,
        factors -> {
          factors.removeIf(one -> one.type().equals(Factor.Recovery.ID));
          factors.add(new Factor.Recovery(now(), hashes));
          return factors;
        });
    return List.copyOf(codes);
  }

  /** The end of the user's lockout; 0 when the user is not locked out. */
  public synchronized long lockedUntil(UserId user) {
    Attempts seen = attempts.get(user.toString());
    if (seen != null) {
      seen.at = Math.min(seen.at, now()); // the clock was ahead
    }
    long until = seen == null || seen.wrong < WRONG_MAX ? 0 : seen.at + LOCK_SECONDS;
    return until > now() ? until : 0;
  }

  /** Lifts a user's lockout; returns whether there was one. */
  public synchronized boolean unlock(UserId user) {
    boolean locked = lockedUntil(user) > 0;
    Attempts seen = attempts.get(user.toString());
    if (seen != null) {
      seen.wrong = 0;
    }
    return locked;
  }

  /**
   * Whether the answer is currently valid for the user; a recovery key is consumed.
   *
   * @param answer {@code totp:123456}, {@code recovery:CODE}, {@code webauthn:JSON}, or a bare code
   * @param challenge the result of {@link #challenge}; empty when none was issued
   */
  public synchronized boolean accepts(UserId user, String answer, Map<?, ?> challenge) {
    if (lockedUntil(user) > 0) {
      return false;
    }
    Attempts seen = attempts.computeIfAbsent(user.toString(), who -> new Attempts());
    if (now() - seen.at > LOCK_SECONDS) {
      seen.wrong = 0;
    }
    int colon = answer.indexOf(':');
    String type = colon < 0 ? "" : answer.substring(0, colon);
    String code = answer.substring(colon + 1).strip();
    String asked = SecurityKeys.challengeIn(challenge.get("webauthn"));
    for (Factor factor : Factor.usable(of(user))) {
      if ((type.isEmpty() || type.equals(factor.type())) && isOf(user, factor, code, asked, seen)) {
        seen.wrong = 0;
        return true;
      }
    }
    seen.wrong++;
    seen.at = now();
    return false;
  }

  private boolean isOf(UserId user, Factor factor, String code, String asked, Attempts seen) {
    return switch (factor) {
      case Factor.App app -> {
        OptionalLong step =
            app.totp().step(code, now(), seen.steps.getOrDefault(app.id(), Long.MIN_VALUE / 2));
        step.ifPresent(taken -> seen.steps.put(app.id(), taken));
        yield step.isPresent();
      }
      case Factor.Key key -> isOf(key, code, asked, seen);
      case Factor.Recovery codes -> codes.hashes().contains(hash(code)) && spent(user, code);
      case Factor.Elsewhere other -> false;
    };
  }

  private boolean isOf(Factor.Key key, String answer, String asked, Attempts seen) {
    seen.answered.values().removeIf(at -> now() - at > LOCK_SECONDS);
    if (asked.isEmpty() || seen.answered.containsKey(asked)) {
      return false;
    }
    OptionalLong uses =
        SecurityKeys.uses(key, answer, asked, seen.steps.getOrDefault(key.id(), 0L));
    uses.ifPresent(count -> {
      seen.steps.put(key.id(), count);
      seen.answered.put(asked, now());
    });
    return uses.isPresent();
  }

  /** Runs under the cluster lock, so that two nodes cannot accept the same key. */
  private boolean spent(UserId user, String code) {
    boolean[] there = {false};
    edit(
        user,
        factors ->
            factors.stream()
                .map(one -> {
                  if (!(one instanceof Factor.Recovery(long created, Set<String> hashes))) {
                    return one;
                  }
                  Set<String> left = new LinkedHashSet<>(hashes);
                  there[0] = left.remove(hash(code));
                  return new Factor.Recovery(created, left);
                })
                .toList());
    return there[0];
  }

  /** 64 random bits need no salt. */
  private static String hash(String code) {
    String plain = code.replace("-", "").toLowerCase(Locale.ROOT);
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(plain.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  public long now() {
    return clock.instant().getEpochSecond();
  }
}
