package org.quorate.health.datastore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.quorate.backup.verify.RestoreChecks;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.GarbageCollection;
import org.quorate.datastore.Verification;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.BackupOwners;
import org.quorate.storage.node.Datastores;
import org.quorate.storage.node.Storages;
import org.quorate.tree.FileLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs garbage collections, verifications and syncs as tasks, and records them. Two runs at once
 * only waste time, so nodes avoid that without a lock. Only tasks and surveys access a datastore.
 */
public final class DatastoreMaintenance {
  private static final Logger LOG = LoggerFactory.getLogger(DatastoreMaintenance.class);

  private interface Work {
    /** Returns the task's error if the run is complete, but has found damage. */
    Optional<Message> run(Progress log) throws IOException;
  }

  /**
   * @param otherTarget of a sync that is not the datastore's job, and is thus not recorded
   */
  private record Slot(StorageId storage, MaintenanceJob job, Optional<StorageId> otherTarget) {
    Slot(StorageId storage, MaintenanceJob job) {
      this(storage, job, Optional.empty());
    }
  }

  private final NodeName node;
  private final Storages storages;
  private final DatastoreStates states;
  private final DatastoreRecords records;

  /** Taken before a task starts, and released after its end was recorded. */
  private final Set<Slot> running = ConcurrentHashMap.newKeySet();

  public DatastoreMaintenance(
      NodeName node, Storages storages, DatastoreStates states, FileLock lock) {
    this.node = node;
    this.storages = storages;
    this.states = states;
    this.records = new DatastoreRecords(states.tree(), lock, states.clock());
  }

  public DatastoreStatus status(StorageId id) throws IOException {
    return DatastoreStatus.of(states.of(instance(id)));
  }

  /**
   * @param abortedWriter an unfinished backup to give up first
   * @param forgetMissing whether to give up the backups that have vanished without a removal
   */
  public Upid collect(
      Tasks tasks, UserId user, StorageId id, Optional<String> abortedWriter, boolean forgetMissing)
      throws IOException {
    return start(
        tasks,
        user,
        new Slot(id, MaintenanceJob.GC),
        log -> {
          Datastore store = storages.datastores().openForCollection(id);
          if (abortedWriter.isPresent()) {
            store.abortWriter(abortedWriter.get());
          }
          if (forgetMissing) {
            store.forgetMissing().forEach(gone -> log.line("gave up the missing backup " + gone));
          }
          var logged = GarbageCollection.run(store, log::line, found -> log.warn(found.text()));
          return Optional.empty();
        });
  }

  public Upid verify(Tasks tasks, UserId user, StorageId id) throws IOException {
    return start(
        tasks,
        user,
        new Slot(id, MaintenanceJob.VERIFY),
        log -> {
          Datastore store = storages.datastores().openForVerification(id);
          store.unaccounted().forEach(found -> log.warn(found.text()));
          Verification.Result result = Verification.all(store, RestoreChecks::run, log::line);
          storages.datastores().suspects(store).warn(store.list(), log);
          return VerificationVerdict.of(result, log);
        });
  }

  public Upid sync(Tasks tasks, UserId user, DatastoreSync sync) throws IOException {
    var usable = instance(sync.target());
    boolean scheduled =
        instance(sync.source()).syncTarget().equals(Optional.of(sync.target().value()));
    return start(
        tasks,
        user,
        new Slot(
            sync.source(), MaintenanceJob.SYNC, Optional.of(sync.target()).filter(_ -> !scheduled)),
        log -> copy(sync, log));
  }

  private Optional<Message> copy(DatastoreSync sync, Progress log) throws IOException {
    DatastoreInstance target = instance(sync.target());
    try {
      sync.run(storages, log);
      return Optional.empty();
    } finally {
      if (!Thread.currentThread().isInterrupted()) {
        var unused = survey(target);
      }
    }
  }

  /** Not before this node's first survey, which finds out whether it can write to the datastore. */
  void startIfDue(Tasks tasks, DatastoreState state, MaintenanceJob job) throws IOException {
    StorageId id = state.instance().id();
    if (state.record().accessOf(node).isEmpty()
        || !state.isDueOn(node, job)
        || running.contains(new Slot(id, job))) {
      return;
    }
    records.save(); // a run may have ended since the state was read
    if (states.of(state.instance()).isDueOn(node, job)) {
      var started =
          switch (job) {
            case GC -> collect(tasks, UserId.ROOT, id, Optional.empty(), false);
            case VERIFY -> verify(tasks, UserId.ROOT, id);
            // An invalid target fails inside the task, so that it is recorded.
            case SYNC ->
                start(
                    tasks,
                    UserId.ROOT,
                    new Slot(id, job),
                    log ->
                        copy(
                            new DatastoreSync(
                                id,
                                new StorageId(state.instance().syncTarget().orElseThrow()),
                                false,
                                false),
                            log));
          };
    }
  }

  private Upid start(Tasks tasks, UserId user, Slot slot, Work work) throws IOException {
    DatastoreInstance instance = instance(slot.storage());
    Optional<String> elsewhere =
        states
            .of(instance)
            .running(slot.job())
            .map(JobHistory.Begun::node)
            .filter(other -> slot.otherTarget().isEmpty() && !other.equals(node.value()));
    if (elsewhere.isPresent() || !running.add(slot)) {
      throw new Refused(
          Message.of(
              "maintenance.running",
              "the {job} of datastore '{storage}' is already running on node '{node}': wait for its task, or stop it",
              slot.job().label(),
              slot.storage(),
              elsewhere.orElse(node.value())));
    }
    try {
      return tasks.start(
          slot.job().taskType(),
          slot.storage().value(),
          user,
          log -> {
            try {
              Optional<Message> damage =
                  slot.otherTarget().isEmpty()
                      ? recorded(instance, slot.job(), work, log)
                      : work.run(log);
              if (damage.isPresent()) {
                throw new ExplainedIOException(damage.get());
              }
            } finally {
              running.remove(slot);
            }
          });
    } catch (RuntimeException notStarted) {
      running.remove(slot);
      throw notStarted;
    }
  }

  private Optional<Message> recorded(
      DatastoreInstance instance, MaintenanceJob job, Work work, Progress log) throws IOException {
    JobHistory.Begun begun =
        new JobHistory.Begun(
            node.value(), CurrentTask.upid().map(Upid::toString).orElse(""), seconds(), false);
    record(
        instance,
        job + " start",
        record -> record.in(ZoneId.systemDefault()).with(job, history -> history.with(begun)));
    Optional<Message> error = Optional.empty();
    try {
      return work.run(log);
    } catch (IOException | RuntimeException | Error failure) {
      error = Optional.of(ErrorText.message(failure).shortened(DatastoreSurvey.MAX_REASON_CHARS));
      throw failure;
    } finally {
      MaintenanceRun run = new MaintenanceRun(begun.upid(), begun.starttime(), seconds(), error);
      record(instance, job + " end", record -> record.with(job, history -> history.after(run)));
      if (!Thread.currentThread().isInterrupted()) {
        var unused = survey(instance);
      }
    }
  }

  /** Returns whether the datastore could be read. If not, the last survey stands. */
  boolean survey(DatastoreInstance instance) {
    boolean opened = false;
    try {
      Datastore store = storages.datastores().openWithoutKey(instance.id());
      DatastoreRecord.Access access = access(store);
      opened = true;
      recordAccess(instance, access);
      BackupOwners owners = storages.backupOwners();
      StoredFiles files = storages.stored(instance.id());
      DatastoreSurvey found =
          DatastoreSurvey.of(
              storages.datastores().suspects(store),
              id -> owners.of(files, VolumeId.of(instance.id(), id)),
              access == DatastoreRecord.Access.READ_ONLY,
              states.clock().instant());
      record(instance, "survey", record -> record.with(found));
      return true;
    } catch (IOException | UncheckedIOException | InvalidInput | Refused unreadable) {
      if (!opened) {
        recordAccess(instance, DatastoreRecord.Access.UNUSABLE);
      }
      Message reason =
          ErrorText.message(unreadable)
              .about(node.value())
              .shortened(DatastoreSurvey.MAX_REASON_CHARS);
      if (!Thread.currentThread().isInterrupted()) {
        record(instance, "unreadable", record -> record.notRead(reason));
      }
      return false;
    }
  }

  private void recordAccess(DatastoreInstance instance, DatastoreRecord.Access access) {
    if (!Thread.currentThread().isInterrupted()) {
      record(instance, "access", record -> record.with(node, access));
    }
  }

  private static DatastoreRecord.Access access(Datastore store) {
    try {
      if (store.isReadOnly()) {
        return DatastoreRecord.Access.READ_ONLY;
      }
      store.requireCoherentMount();
      return DatastoreRecord.Access.WRITABLE;
    } catch (IOException | UncheckedIOException | InvalidInput | Refused unusable) {
      return DatastoreRecord.Access.UNUSABLE;
    }
  }

  private void record(
      DatastoreInstance instance, String part, UnaryOperator<DatastoreRecord> change) {
    records.change(instance, part, change);
    try {
      Uninterruptible.run(records::save);
    } catch (IOException | Refused later) {
      LOG.info(
          "the state of {} will be recorded when /etc/pve is writable: {}",
          instance.label(),
          ErrorText.describe(later));
    }
  }

  /** Records new and removed datastores, and the runs that died with this node's last daemon. */
  void reconcile() throws IOException {
    List<DatastoreInstance> all = states.instances();
    for (DatastoreInstance instance : all) {
      if (instance.isUsableOn(node)) {
        records.change(instance, "restart", record -> withoutDeadRuns(instance.id(), record));
      }
    }
    records.save();
    records.retain(all);
  }

  private DatastoreRecord withoutDeadRuns(StorageId id, DatastoreRecord before) {
    DatastoreRecord record = before;
    for (MaintenanceJob job : before.jobs().keySet()) {
      if (!running.contains(new Slot(id, job))) {
        record = record.with(job, history -> history.afterRestartOf(node));
      }
    }
    return record;
  }

  private DatastoreInstance instance(StorageId id) throws IOException {
    return DatastoreInstance.on(node, Datastores.requireDatastore(storages.definition(id)));
  }

  private long seconds() {
    return states.clock().instant().getEpochSecond();
  }
}
