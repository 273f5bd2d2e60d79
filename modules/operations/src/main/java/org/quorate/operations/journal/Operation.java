package org.quorate.operations.journal;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Upid;

/**
 * The journal's record of one operation. Kind and subject identify it. Administrators can list
 * records, so they hold no secrets.
 *
 * @param subject what the operation works on, such as a VM ID; letters, digits and {@code ._-}
 * @param task the task that started it, whose log receives the reports of the recovery
 * @param allocated what a rollback has to free, such as volume IDs
 * @param details whatever else the recovery needs
 */
public record Operation(
    OperationKind kind,
    String subject,
    Optional<Upid> task,
    String phase,
    List<String> allocated,
    Map<String, String> details) {
  private static final Pattern SUBJECT = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,199}");

  public Operation {
    if (!SUBJECT.matcher(subject).matches()) {
      throw new InvalidInput(
          Message.of(
              "operation.invalid-subject",
              "invalid subject '{subject}' of operation {name}",
              subject,
              kind.name()));
    }
    if (!kind.phases().contains(phase)) {
      throw new InvalidInput(
          Message.of(
              "operation.invalid-phase",
              "operation {name} has no phase '{phase}'",
              kind.name(),
              phase));
    }
    allocated = List.copyOf(allocated);
    details = Map.copyOf(details);
  }

  public Operation inPhase(String next) {
    return new Operation(kind, subject, task, next, allocated, details);
  }

  public Operation withTask(Optional<Upid> owner) {
    return new Operation(kind, subject, owner, phase, allocated, details);
  }

  /** Replaces the list of allocated resources by the string forms of {@code resources}. */
  public Operation withAllocated(Collection<?> resources) {
    List<String> names = resources.stream().map(Object::toString).toList();
    return new Operation(kind, subject, task, phase, names, details);
  }

  /** Sets a detail to the string form of {@code value}. */
  public Operation with(String key, Object value) {
    Map<String, String> changed = new HashMap<>(details);
    changed.put(key, value.toString());
    return new Operation(kind, subject, task, phase, allocated, changed);
  }

  /**
   * Returns a detail.
   *
   * @throws InvalidInput if the record lacks it
   */
  public String detail(String key) {
    String value = details.get(key);
    if (value == null) {
      throw new InvalidInput(
          Message.of(
              "operation.detail-missing", "the journal record of {id} lacks '{key}'", id(), key));
    }
    return value;
  }

  /** The subject up to its first dot: in an operation on a guest, the guest's ID. */
  public String mainSubject() {
    return subject.split("\\.", 2)[0];
  }

  /** {@code kind/subject} */
  public String id() {
    return kind.id(subject);
  }
}
