/** Outlines on a 16 by 16 grid. */
export const SHAPES = {
  ok: 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5M5.2 8.2l2 2 3.6-4.2',
  warn: 'M8 2 1.8 13.2h12.4zM8 6.3v3.2M8 11.4h.01',
  run: 'M5 3.5v9l7-4.5z',
  stop: 'M5 4h6a1 1 0 0 1 1 1v6a1 1 0 0 1-1 1H5a1 1 0 0 1-1-1V5a1 1 0 0 1 1-1z',
  pause: 'M5.5 4v8M10.5 4v8',
  template: 'M3 6V3h7v7H7M6 6h7v7H6z',
  unknown: 'M6 6a2 2 0 1 1 2.6 1.9c-.4.2-.6.5-.6 1V9.5M8 12h.01',
  screen: 'M3 3h10a1 1 0 0 1 1 1v6a1 1 0 0 1-1 1H3a1 1 0 0 1-1-1V4a1 1 0 0 1 1-1zM6 13.5h4',
  move: 'M2 8h11M9.5 4.5 13 8l-3.5 3.5',
  power: 'M8 2v5M4.8 4.2a5 5 0 1 0 6.4 0',
  node: 'M3 3h10a1 1 0 0 1 1 1v2.5a1 1 0 0 1-1 1H3a1 1 0 0 1-1-1V4a1 1 0 0 1 1-1zM3 8.5h10a1 1 0 0 1 1 1V12a1 1 0 0 1-1 1H3a1 1 0 0 1-1-1V9.5a1 1 0 0 1 1-1z',
  busy: 'M8 1.75A6.25 6.25 0 1 1 1.75 8',
  down: 'm4.5 6.5 3.5 3.5 3.5-3.5',
  close: 'm4 4 8 8M12 4l-8 8',
  add: 'M8 3v10M3 8h10',
  none: 'M5 8h6',
  dot: 'M7 8a1 1 0 1 0 2 0 1 1 0 0 0-2 0',
} as const;

export type Shape = keyof typeof SHAPES;
