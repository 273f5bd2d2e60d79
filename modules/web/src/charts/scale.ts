// The axes of a chart.

export interface Lines {
  /** Seconds since 1970. */
  times: number[];
  /** One or two series; null where nothing is known. */
  values: (number | null)[][];
}

/** Seconds since 1970. */
export interface Period {
  from: number;
  to: number;
}

const STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500];
const DAY = 86400;

export const highestOf = ({ values }: Lines, least: number) =>
  values.flat().reduce<number>((most, value) => Math.max(most, value ?? 0), least);

/**
 * The lowest round top of an axis.
 * @param least keeps noise from filling the chart
 * @param base of the units: 1024 for bytes
 */
export function roundTop(lines: Lines, least: number, base: number): number {
  const highest = highestOf(lines, least);
  const unit = base ** Math.floor(Math.log2(highest) / Math.log2(base));
  return (STEPS.find(step => step * unit >= highest) ?? base) * unit;
}

/** A label of the time axis: 24-hour times, or dates for more than a day. */
export function timeLabel(seconds: number, { from, to }: Period, language: string): string {
  const when = new Date(seconds * 1000);
  if (to - from <= DAY) {
    return when.toLocaleTimeString(language, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
  }
  return when.toLocaleDateString(language, to - from > 60 * DAY ? { month: 'short', year: 'numeric' } : { day: 'numeric', month: 'short' });
}
