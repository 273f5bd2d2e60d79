<script lang="ts">
  // Runs a backup job now, on each node that has some of its guests.
  import type { Values } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { isRoot } from '../api/session.svelte';
  import { guestsIn, onlineIn, storagesIn, type Resource } from '../guests/guests';
  import { DATASTORE } from '../storage/volumes';
  import Awaited from '../ui/Awaited.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import { grouped } from '../ui/grouped';
  import { n, t } from '../ui/words';
  import { modeHint, nameOf, runValues, selectionOf, text, type Job } from './jobs';
  import type { Results } from './results';
  import { startOn } from './runs';

  const { job, resources, close }: { job: Job; resources: Resource[]; close: () => void } = $props();

  /** Only root@pam may say that a run is a job's. */
  const asJob = isRoot();
  const started = new Map<string, string>();
  const results = live<Results>(() => '/cluster/quorate/backups', 10);

  const selected = $derived(new Set(results.data?.guests.filter(guest => guest.jobs.includes(job.id)).map(guest => guest.vmid)));
  const byNode = $derived(
    [
      ...grouped(
        guestsIn(resources).filter(guest => selected.has(guest.vmid)),
        guest => guest.node,
      ),
    ].sort(([a], [b]) => a.localeCompare(b)),
  );
  const isOnline = (node: string) => onlineIn(resources).some(each => each.node === node);
  const lines = $derived(
    byNode.map(([node, { length }]) =>
      isOnline(node)
        ? t('{what}: {why}', { what: node, why: n(length, '{n} guest', '{n} guests') })
        : n(length, '{node} is offline: {n} guest is not backed up', '{node} is offline: {n} guests are not backed up', { node }),
    ),
  );

  /** The cluster's configuration is saved by one node, and only for root@pam. */
  const configuration = (first: boolean): Values =>
    !(first && asJob) && storagesIn(resources).some(row => row.storage === job.storage && row.plugintype === DATASTORE)
      ? { 'cluster-config': '0' }
      : {};

  async function run() {
    if (selectionOf(job).mode === 'none') {
      const node =
        text(job, 'node') ||
        (storagesIn(resources).find(row => row.storage === job.storage && row.status === 'available') ?? onlineIn(resources)[0]).node;
      return startOn([[node, { ...runValues(job, []), 'job-id': job.id }]], started);
    }
    const reached = byNode.filter(([node]) => isOnline(node));
    if (reached.length === 0) {
      throw new Error(results.data ? t('No guest of this job is on an online node.') : t('The job’s guests are not known yet.'));
    }
    await startOn(
      reached.map(([node, own], index) => [
        node,
        { ...runValues(job, own), ...configuration(index === 0), ...(asJob ? { 'job-id': job.id } : {}) },
      ]),
      started,
    );
  }
</script>

<Confirm
  title={t('Run the backup job {job} now', { job: nameOf(job) })}
  text="{modeHint(text(job, 'mode'))} {t('Older backups are pruned as in a scheduled run.')}"
  action={t('Run now')}
  {lines}
  {run}
  {close}
>
  <Awaited of={results} rows={2} />
  {#if !asJob}<p class="dim">
      {t('The result is recorded for each guest. Only a run that root@pam starts also counts as the job’s last run.')}
    </p>{/if}
</Confirm>
