import { nodesTime } from '../api/request';
import { Samples, type Measured, type Sample } from './samples';

let samples = new Samples();
let looks = 0;

/** Counts the samples, so that charts are redrawn. */
let version = $state(0);

/** @param atMs when the rows were requested */
export function see(rows: Measured[], atMs: number) {
  samples.add(rows, nodesTime(atMs) / 1000);
  version = ++looks;
}

export function seen(id: string): Sample[] {
  return version >= 0 ? samples.of(id) : [];
}

/** Keeps one user from seeing another user's measurements. */
export function forgetSamples() {
  samples = new Samples();
}
