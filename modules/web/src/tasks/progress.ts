// A task's progress, from a line of its log.

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

const bytes = (figure: string, unit: string) => Number(figure) * 1024 ** UNITS.indexOf(unit);

/**
 * "transferred 5.1 GiB of 8.0 GiB" or "62%", as a fraction; undefined if the line has no progress.
 */
export function progress(line: string): number | undefined {
  const sizes = /([\d.]+) ([KMGT]?i?B) of ([\d.]+) ([KMGT]?i?B)/.exec(line);
  if (sizes) {
    const [, done, doneUnit, all, allUnit] = sizes;
    const share = bytes(done, doneUnit) / bytes(all, allUnit);
    return Number.isFinite(share) ? Math.min(1, share) : undefined;
  }
  const percent = /(\d{1,3}(?:\.\d+)?)\s?%/.exec(line);
  return percent ? Math.min(1, Number(percent[1]) / 100) : undefined;
}
