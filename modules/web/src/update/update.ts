// The rolling update in the API, and its words.
import type { UpdatePlan, UpdatePlanGuest, UpdatePlanNode, UpdateProgress, UpdateProgressNode } from '../api/answers';
import { lookAgain } from '../api/live.svelte';
import { t } from '../ui/words';

export type Run = UpdateProgress;
export type NodeProgress = UpdateProgressNode;
export type Plan = UpdatePlan;
export type PlannedNode = UpdatePlanNode;
export type PlannedGuest = UpdatePlanGuest;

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
