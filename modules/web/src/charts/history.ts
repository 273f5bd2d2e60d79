// Merges a node's metric history with the console's samples, keeping gaps.
import type { MetricRow } from '../api/answers';
import type { Sample } from './samples';

/** A row of rrddata. Unknown values are absent; a node's history uses another key for memory. */
export interface Row extends Partial<Omit<Sample, 'time'>>, Pick<MetricRow, 'time'> {
  memused?: number;
  total?: number;
  iowait?: number;
  loadavg?: number;
}

/** How far back the last minutes go, in seconds. */
export const RECENT = 600;

/** The default step in seconds, if there are too few rows to derive it. */
const STEP = 60;

/** This many steps without a row are a gap. */
const TOLERANCE = 2.5;

const known = (row: Row) => row.cpu !== undefined || row.used !== undefined;

const stepOf = (rows: Row[]) => (rows.length > 1 ? Math.max(1, rows[1].time - rows[0].time) : STEP);

/** Inserts an empty row into each gap, so that no line is drawn across it. */
function withGaps(rows: Row[], step: number): Row[] {
  return rows.flatMap((row, index) =>
    index > 0 && row.time - rows[index - 1].time > step * TOLERANCE ? [{ time: rows[index - 1].time + 1 }, row] : [row],
  );
}

/** The samples, reduced to one row per step of the history. */
function averaged(seen: Sample[], start: number, step: number): Row[] {
  const groups = new Map<number, Sample[]>();
  for (const sample of seen) {
    const slot = Math.ceil((sample.time - start) / step);
    groups.set(slot, [...(groups.get(slot) ?? []), sample]);
  }
  return [...groups.values()].map(group => {
    const mean = (key: keyof Sample) => {
      const values = group.flatMap(sample => sample[key] ?? []);
      return values.length ? values.reduce((sum, value) => sum + value, 0) / values.length : undefined;
    };
    return {
      time: group.at(-1)?.time ?? start,
      cpu: mean('cpu'),
      mem: mean('mem'),
      used: mean('used'),
      netin: mean('netin'),
      netout: mean('netout'),
      diskread: mean('diskread'),
      diskwrite: mean('diskwrite'),
    };
  });
}

/** The history, which ends a step or two ago, followed by newer samples. */
export function untilNow(history: Row[], seen: Sample[]): Row[] {
  const step = stepOf(history);
  const last = history.findLast(known)?.time ?? 0;
  const since = seen.filter(sample => sample.time > last);
  if (since.length === 0) {
    return withGaps(history, step);
  }
  const past = history.filter(row => row.time <= last || row.time < since[0].time - step * TOLERANCE);
  return withGaps([...past, ...averaged(since, last, step)], step);
}

/** The last minutes: samples, filled in from the history where there are none. */
export function lastMinutes(history: Row[], seen: Sample[], now: number): Row[] {
  const step = stepOf(history);
  const unseen = history.filter(
    row => known(row) && row.time > now - RECENT && row.time < now && !seen.some(sample => Math.abs(sample.time - row.time) < step),
  );
  return withGaps(
    [...unseen, ...seen].sort((a, b) => a.time - b.time),
    step,
  );
}
