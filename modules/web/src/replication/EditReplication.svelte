<script lang="ts">
  // Adds a replication job, or edits one.
  import ScheduleField from '../backup/ScheduleField.svelte';
  import { edits, filled } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import { label, pathOf, storagesIn, type Guest, type NodeRow, type Resource } from '../guests/guests';
  import type { Config } from '../guests/hardware';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { freeNumber, hasReplicableDisk, USUAL_SCHEDULE, type Job } from './jobs';

  /** A `job` and its `name` to edit it; otherwise what a new one can have, and the existing `jobs`. */
  const given: { job?: Job & { digest: string }; name?: string; guests?: Guest[]; nodes?: NodeRow[]; jobs?: Job[]; close: () => void } =
    $props();
  // svelte-ignore state_referenced_locally
  const { job, name = '', guests = [], nodes = [], jobs = [], close } = given;

  const SCHEDULES = ['*/15', 'hourly', 'mon..fri 12:00', '*/5', '02:00'];

  let guest = $state(String(guests[0]?.vmid ?? ''));
  let wished = $state('');
  let schedule = $state(job?.schedule ?? '');
  let rate = $state(String(job?.rate ?? ''));
  let comment = $state(job?.comment ?? '');
  let enabled = $state(!job?.disable);

  const source = $derived(guests.find(each => String(each.vmid) === guest));
  const home = $derived(source?.node);
  const config = live<Config>(() => (source ? `${pathOf(source)}/config` : ''), 30);
  const resources = live<Resource[]>(() => '/cluster/resources', 3);
  const shared = $derived(storagesIn(resources.data).flatMap(row => (row.shared ? [row.storage] : [])));
  const free = $derived(
    nodes.filter(({ node }) => node !== home && !jobs.some(each => String(each.guest) === guest && each.target === node)),
  );
  const target = $derived(free.find(({ node }) => node === wished) ?? free.find(({ status }) => status === 'online') ?? free[0]);
  const full = t('This guest is already replicated to all other nodes.');

  const values = () => ({
    schedule: schedule.trim(),
    rate: rate.trim().replace(',', '.'),
    comment: comment.trim(),
    disable: enabled ? '' : '1',
  });
  const before = values();

  async function save() {
    const changes = edits(before, values());
    if (!job && !target) {
      throw new ApiError(0, '', { target: full });
    } else if (!job) {
      await call('POST', '/cluster/replication', { id: freeNumber(jobs, guest), type: 'local', target: target.node, ...filled(values()) });
    } else if (Object.keys(changes).length) {
      await call('PUT', `/cluster/replication/${job.id}`, { ...changes, digest: job.digest });
    }
    lookAgain(/replication|health/);
  }
</script>

<Dialog
  title={job ? t('Edit the replication of {name}', { name }) : t('Add a replication job')}
  action={job ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if !job}
    <p>
      {t(
        'Replicates the disks of a guest on local storage to another node. If the guest’s node fails, data written since the last sync is lost.',
      )}
    </p>
    <Field
      name="id"
      label={t('Guest')}
      bind:value={guest}
      warning={config.data && !hasReplicableDisk(config.data, shared)
        ? t('This guest has no local disk to replicate, so the job would fail. Disks on shared storage need no replication.')
        : undefined}
      options={guests.map(each => ({ value: String(each.vmid), label: `${label(each)}, ${each.node}` }))}
    />
    <Field
      name="target"
      label={t('Target')}
      bind:value={() => target?.node ?? '', value => (wished = value)}
      options={free.map(({ node }) => ({ value: node, label: node }))}
      warning={!target ? full : target.status === 'online' ? '' : t('{node} is offline', { node: target.node })}
    />
  {/if}
  <ScheduleField bind:value={schedule} known={SCHEDULES} usual={USUAL_SCHEDULE} />
  <Field name="rate" label={t('Rate limit, MB/s')} bind:value={rate} placeholder={t('unlimited')} />
  <Field name="comment" label={t('Comment')} bind:value={comment} />
  <Check name="disable" label={t('Enabled')} bind:checked={enabled} />
</Dialog>
