// The rolling update in the API, and its words.
import { lookAgain } from '../api/live.svelte';
import { t } from '../ui/words';

export interface NodeProgress {
  node: string;
  step: string;
  since: number;
  packages: number;
  reboot: number;
  'waiting-for': string;
}

/** The current or last run. Without any, it has only `state`, `ended` and `summary`. */
export interface Run {
  state: 'none' | 'running' | 'paused' | 'aborting' | 'failed' | 'aborted' | 'done';
  ended: number;
  summary: string;
  kind?: 'update' | 'reboot';
  leader?: string;
  start?: number;
  nodes?: NodeProgress[];
  notes?: string[];
}

export interface PlannedGuest {
  vmid: number;
  action: 'migrate' | 'restart-migrate' | 'stop' | 'refuse';
  reason: string;
}

export interface PlannedNode {
  node: string;
  reboot: number;
  guests: PlannedGuest[];
  packages: { name: string; old: string; new: string }[];
}

export interface Plan {
  nodes: PlannedNode[];
  obstacles: string[];
}

/** In their order. */
export const steps = (): Record<string, string> => ({
  download: t('Downloading packages'),
  pending: t('Waiting for its turn'),
  check: t('Checking the cluster'),
  evacuate: t('Migrating guests away'),
  install: t('Installing packages'),
  recheck: t('Checking before the reboot'),
  reboot: t('Rebooting'),
  verify: t('Verifying the node'),
  return: t('Returning guests'),
  done: t('Done'),
});

export const refreshed = (request: Promise<unknown>) => request.then(() => lookAgain(/quorate\/update$/));
