package org.quorate.bench.migrate;

import java.io.IOException;
import java.util.List;
import org.quorate.lab.plan.LabNode;

/** Somebody who can run a guest and move it to another node while it runs. */
interface Mover {
  /** As it is called in the report. */
  String name();

  void start(Guest guest, LabNode on) throws IOException, InterruptedException;

  /** Returns when the guest runs on the other node and nothing of it is left on the first. */
  void move(LabNode from, LabNode to) throws IOException, InterruptedException;

  void end(LabNode on) throws IOException, InterruptedException;

  /** Ends the guest wherever it is, after something failed. */
  void giveUp(List<LabNode> nodes);
}
