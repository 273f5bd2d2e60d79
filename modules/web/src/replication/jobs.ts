// Replication jobs: their configuration, and their status on the source node.

export interface Job {
  /** GUEST-NUMBER */
  id: string;
  guest: number;
  target: string;
  source?: string;
  schedule?: string;
  /** MB/s */
  rate?: number;
  disable?: number;
  comment?: string;
}

export interface State {
  id: string;
  /** Seconds since 1970; 0 = never. */
  last_sync?: number;
  next_sync?: number;
  /** Seconds. */
  duration?: number;
  fail_count?: number;
  error?: string;
  /** Why the guest cannot fail over to the replica although the job works. */
  warning?: string;
  /** While it runs. */
  pid?: number;
}

/** Only a replica that the guest can fail over to is ok. */
export function health(state: State | undefined): 'busy' | 'bad' | 'warn' | 'ok' {
  if (state?.pid) {
    return 'busy';
  }
  if (state?.fail_count || state?.error) {
    return 'bad';
  }
  return state?.last_sync && !state.warning ? 'ok' : 'warn';
}

/** The first number that the guest's jobs leave free. */
export function freeNumber(jobs: Job[], guest: string): string {
  const taken = new Set(jobs.map(job => job.id));
  let number = 0;
  while (taken.has(`${guest}-${number}`)) {
    number++;
  }
  return `${guest}-${number}`;
}
