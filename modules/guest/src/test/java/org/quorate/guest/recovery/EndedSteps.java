package org.quorate.guest.recovery;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.NoQuorumException;
import org.quorate.guest.config.VmConfig;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * Ends what this thread does with guests at one of its steps: where it looks into /etc/pve or
 * changes something there, and where it tells how far it is.
 */
final class EndedSteps implements Progress {
  /** How it ends. */
  enum End {
    /** The cluster does not take a change. */
    REFUSED,
    /** Somebody stops the task. */
    STOPPED
  }

  /** Which change is made without an acknowledgement, after which the cluster takes none; or 0. */
  private int cutOffAt;

  /** How many changes were asked for since {@link #cutOffAt} was set. */
  private int changes;

  /** Cuts the node off at that change, the first being 1; 0 brings it back. */
  void cutOffAt(int change) {
    cutOffAt = change;
    changes = 0;
  }

  /** Whether that change came. */
  boolean isCutOff() {
    return cutOffAt > 0 && changes >= cutOffAt;
  }

  private static NoQuorumException noQuorum() {
    return new NoQuorumException(EndedCommand.VM, new AccessDeniedException("/etc/pve"));
  }

  private void change(Look change) throws IOException {
    step(true);
    if (isCutOff()) {
      throw noQuorum();
    }
    change.run();
    changes++;
    if (isCutOff()) {
      throw new IOException("the cluster did not acknowledge the change");
    }
  }

  private final Thread thread = Thread.currentThread();

  /** Whether a thread works for that one: threads that it begins do. */
  private final InheritableThreadLocal<Boolean> counts = new InheritableThreadLocal<>();

  EndedSteps() {
    counts.set(true);
  }

  /** How many steps are left, the last of which ends it; 0 and less when it was ended. */
  private int left;

  private End end = End.STOPPED;

  /** What is done at each step. */
  interface Look {
    void run() throws IOException;
  }

  private Look each = () -> {};

  /** Ends nothing, and looks at each step. */
  void lookAtEach(Look look) {
    left = Integer.MAX_VALUE;
    each = look;
  }

  /** Ends what comes at that step, the first being 1. */
  void endAt(int step, End how) {
    left = step;
    end = how;
  }

  /** Whether the step came at which it was to end; nothing is ended after this. */
  boolean ended() {
    boolean ended = left <= 0;
    left = Integer.MAX_VALUE;
    return ended;
  }

  private synchronized void step(boolean change) throws IOException {
    if (counts.get() != null) {
      each.run();
    }
    if (counts.get() == null || end == End.REFUSED && !change || --left != 0) {
      return;
    }
    if (end == End.REFUSED) {
      throw noQuorum();
    }
    thread.interrupt();
  }

  @Override
  public void line(String text) {
    try {
      step(false);
    } catch (IOException never) {
      throw new IllegalStateException(never);
    }
  }

  @Override
  public void warn(String text) {
    line(text);
  }

  /** A node's configurations, each look and each change being a step. */
  ConfigStore store(Path nodes, NodeName node) {
    return new ConfigStore(nodes, node) {
      @Override
      public Optional<VmConfig> read(NodeName owner, VmId vmid) throws IOException {
        step(false);
        return super.read(owner, vmid);
      }

      @Override
      public SortedMap<VmId, NodeName> everywhere() throws IOException {
        step(false);
        return super.everywhere();
      }

      @Override
      public void create(VmId vmid, VmConfig config) throws IOException {
        change(() -> super.create(vmid, config));
      }

      @Override
      public void write(VmId vmid, VmConfig config) throws IOException {
        change(() -> super.write(vmid, config));
      }

      @Override
      public void writeWithRetry(VmId vmid, VmConfig config) throws IOException {
        if (isCutOff()) { // without the half minute that it would be tried for
          throw noQuorum();
        }
        super.writeWithRetry(vmid, config);
      }

      @Override
      public void handOver(VmId vmid, NodeName target) throws IOException {
        change(() -> super.handOver(vmid, target));
      }

      @Override
      public void delete(VmId vmid) throws IOException {
        change(() -> super.delete(vmid));
      }
    };
  }
}
