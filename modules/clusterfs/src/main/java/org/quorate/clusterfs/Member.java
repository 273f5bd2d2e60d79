package org.quorate.clusterfs;

/** A process in a CPG group. Ordered by node id, then pid (both unsigned), as sync rounds need. */
public record Member(int nodeid, int pid) implements Comparable<Member> {
  // Several calls per message: the generated methods are slow until C2 has compiled them.
  @Override
  public boolean equals(Object other) {
    return other instanceof Member member && nodeid == member.nodeid && pid == member.pid;
  }

  @Override
  public int hashCode() {
    return 31 * nodeid + pid;
  }

  @Override
  public int compareTo(Member other) {
    int byNode = Integer.compareUnsigned(nodeid, other.nodeid);
    return byNode != 0 ? byNode : Integer.compareUnsigned(pid, other.pid);
  }
}
