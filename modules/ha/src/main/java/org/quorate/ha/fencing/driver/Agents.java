package org.quorate.ha.fencing.driver;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.model.NodeName;

/** Runs fence agents; {@link AgentRunner} has the promises. */
@FunctionalInterface
public interface Agents {
  AgentRunner.Running start(
      FenceSwitch device, FenceAction action, Duration timeout, Consumer<AgentResult> end);

  /** Prepares storages for the loss of a node; may take long. */
  default void prepare() throws IOException {}

  /** Storages that refused this host when they were last prepared, by how they do it. */
  default Set<String> refusing() {
    return Set.of();
  }

  /**
   * Frees what a node whose power is off left open, in the background.
   *
   * @param storage how it refuses nodes: {@link StorageAgent#CEPH}
   */
  default void release(NodeName node, String storage) {}

  /** Whether one of these storages refuses this host. */
  default boolean refusesThisHost(Set<String> storages) throws IOException {
    return false;
  }

  /** Lets these storages take this host again; nothing of old may run here then. */
  default void readmitThisHost(Set<String> storages) throws IOException {}

  /** See {@link AgentRunner#learn}; may take seconds. */
  default void learn(FenceConfig devices) {}

  /** See {@link AgentRunner#expect}. */
  default void expect(Set<FenceSwitch> devices) {}

  /** The host's own programs. */
  static Agents of(AgentRunner runner, StorageAgent storage) {
    return new Agents() {
      @Override
      public AgentRunner.Running start(
          FenceSwitch device, FenceAction action, Duration timeout, Consumer<AgentResult> end) {
        return device.agent().equals(StorageAgent.AGENT)
            ? storage.start(device, action, end)
            : runner.start(device, action, timeout, end);
      }

      @Override
      public void prepare() throws IOException {
        storage.prepare();
      }

      @Override
      public void release(NodeName node, String name) {
        storage.release(node, name);
      }

      @Override
      public Set<String> refusing() {
        return storage.refusing();
      }

      @Override
      public boolean refusesThisHost(Set<String> storages) throws IOException {
        return storage.refusesThisHost(storages);
      }

      @Override
      public void readmitThisHost(Set<String> storages) throws IOException {
        storage.readmitThisHost(storages);
      }

      @Override
      public void learn(FenceConfig devices) {
        runner.learn(devices);
      }

      @Override
      public void expect(Set<FenceSwitch> devices) {
        runner.expect(devices);
      }
    };
  }
}
