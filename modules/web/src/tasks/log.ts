// Reads a task's log incrementally.
import type { TaskLogLine } from '../api/answers';
import { call } from '../api/session.svelte';
import { pathOf } from './tasks';

export type Line = TaskLogLine;

const LINES_AT_ONCE = 1000;

/** The API's placeholder for an empty log. */
export const NOTHING = 'no content';

export class TaskLog {
  /** The last line that was read. */
  private last = 0;

  constructor(private readonly upid: string) {}

  /** The lines since the last read; `more` = further lines are available. */
  async next(): Promise<{ lines: Line[]; more: boolean }> {
    const told = await call<Line[]>('GET', `${pathOf(this.upid)}/log`, { start: String(this.last), limit: String(LINES_AT_ONCE) });
    const lines = told.filter(line => line.n > this.last && !(this.last === 0 && told.length === 1 && line.t === NOTHING));
    this.last = lines.at(-1)?.n ?? this.last;
    return { lines, more: lines.length === LINES_AT_ONCE };
  }
}
