<script lang="ts">
  // Adds or edits one HA resource.
  import { edits, filled, flag, isOn } from '../api/edit';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { label, sidOf, type Guest } from '../guests/guests';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { changed, textOf, type HaResource } from './ha';
  import { requestedStates, stops } from './status';

  const {
    guest,
    resource,
    close,
  }: { guest: Pick<Guest, 'name' | 'vmid' | 'type'> & { status?: string }; resource?: HaResource; close: () => void } = $props();

  const POLICIES = [
    { value: '', label: t('As set for the cluster') },
    { value: 'tell', label: t('Wait and log the problem') },
    { value: 'wait', label: t('Wait') },
    { value: 'relocate', label: t('Relocate to another node') },
  ];

  const initial = () => ({
    state: resource?.state.replace('enabled', 'started') ?? (guest.status === 'stopped' ? 'stopped' : 'started'),
    restart: textOf(resource?.max_restart),
    relocate: textOf(resource?.max_relocate),
    failback: isOn(resource?.failback, true),
    rebalance: isOn(resource?.['auto-rebalance'], true),
    age: textOf(resource?.['max-replica-age']),
    storage: resource?.['impaired-storage'] ?? '',
    priority: textOf(resource?.priority),
    expendable: isOn(resource?.expendable, false),
    comment: resource?.comment ?? '',
  });
  const form = $state(initial());

  const values = (from: typeof form) => ({
    state: from.state,
    max_restart: from.restart,
    max_relocate: from.relocate,
    failback: flag(from.failback),
    'auto-rebalance': flag(from.rebalance),
    'max-replica-age': from.age,
    'impaired-storage': from.storage,
    priority: from.priority,
    expendable: flag(from.expendable),
    comment: from.comment,
  });

  async function save() {
    const sid = sidOf(guest);
    const changes = edits(values(initial()), values(form));
    const parameters = filled(resource ? { ...changes, digest: resource.digest ?? '' } : { sid, ...changes, state: form.state });
    const editing = Boolean(resource);
    const run = () =>
      (editing
        ? call('PUT', `/cluster/ha/resources/${encodeURIComponent(sid)}`, parameters)
        : call('POST', '/cluster/ha/resources', parameters)
      ).then(changed);
    if (stops(parameters.state) && guest.status !== 'stopped') {
      confirm({
        title: t('Shut down {guest}', { guest: label(guest) }),
        text: t('With this requested state, HA shuts down what is running and keeps it stopped.'),
        action: t('Shut down'),
        run,
      });
      return false;
    }
    return editing && !Object.keys(changes).length ? true : run();
  }
</script>

<Dialog
  title={resource ? t('HA settings of {name}', { name: label(guest) }) : t('Add {guest} to HA', { guest: label(guest) })}
  action={resource ? t('Save') : t('Add')}
  run={save}
  {close}
>
  <Field
    name="state"
    label={t('Requested state')}
    bind:value={form.state}
    options={requestedStates()}
    hint={t('HA keeps the guest in this state, and recovers it on another node if its node fails.')}
  />
  <div class="pair even">
    <Field
      name="max_restart"
      label={t('Max. restart')}
      type="number"
      bind:value={form.restart}
      placeholder="1"
      hint={t('Attempts on the same node after a failed start.')}
    />
    <Field
      name="max_relocate"
      label={t('Max. relocate')}
      type="number"
      bind:value={form.relocate}
      placeholder="1"
      hint={t('Other nodes to try after that.')}
    />
  </div>
  <Field
    name="priority"
    label={t('Priority')}
    type="number"
    bind:value={form.priority}
    placeholder="0"
    hint={t('From 0 to 1000. Guests with a higher value are placed and started first.')}
  />
  <Check
    name="expendable"
    label={t('Expendable')}
    bind:checked={form.expendable}
    hint={t('If a failover lacks memory, HA may shut the guest down until there is room again.')}
  />
  <Check
    name="failback"
    label={t('Failback')}
    bind:checked={form.failback}
    hint={t('The guest returns to a node with a higher priority when that node is back.')}
  />
  <Check
    name="auto-rebalance"
    label={t('Automatic rebalancing')}
    bind:checked={form.rebalance}
    hint={t('The guest may be migrated to balance the load.')}
  />
  <div class="pair even">
    <Field
      name="max-replica-age"
      label={t('Max. replica age (min)')}
      type="number"
      bind:value={form.age}
      placeholder={t('as scheduled')}
      hint={t('No automatic failover to an older replica.')}
    />
    <Field name="impaired-storage" label={t('On storage failure')} bind:value={form.storage} options={POLICIES} />
  </div>
  <Field name="comment" label={t('Comment')} bind:value={form.comment} />
</Dialog>
