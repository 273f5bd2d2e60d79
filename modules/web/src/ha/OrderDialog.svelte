<script lang="ts">
  // Adds or edits a start order rule.
  import { filled } from '../api/edit';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import { sidOf, type Guest } from '../guests/guests';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { checkText, parseCheck } from './check';
  import CheckFields from './CheckFields.svelte';
  import GuestPicker from './GuestPicker.svelte';
  import { changed, split, textOf, type OrderRule } from './ha';
  import NoResources from './NoResources.svelte';

  const { rule, guests, close }: { rule?: OrderRule; guests: Guest[]; close: () => void } = $props();

  const TIMEOUT = '300';

  const initial = () => ({
    name: rule?.rule ?? '',
    after: split(rule?.after),
    resources: split(rule?.resources),
    ready: parseCheck(rule?.ready ?? 'delay:0'),
    timeout: textOf(rule?.timeout),
    comment: rule?.comment ?? '',
  });
  const form = $state(initial());

  const values = (from: typeof form): Record<string, string> => ({
    after: from.after.join(','),
    resources: from.resources.join(','),
    ready: checkText(from.ready),
    timeout: from.timeout || TIMEOUT,
    comment: from.comment,
  });

  async function save() {
    const missing = filled({
      rule: form.name.trim() ? '' : t('Enter a name.'),
      after: form.after.length ? '' : t('Select at least one guest.'),
      resources: form.resources.length ? '' : t('Select at least one guest.'),
      ready: checkText(form.ready) ? '' : t('Enter a URL.'),
    });
    if (Object.keys(missing).length) {
      throw new ApiError(0, '', missing);
    }
    const before = values(initial());
    // The method has no `delete`: an empty comment removes it.
    const changes = Object.fromEntries(Object.entries(values(form)).filter(([name, value]) => value !== before[name]));
    if (!rule) {
      await call('POST', '/cluster/ha/quorate/order', filled({ rule: form.name.trim(), ...values(form) }));
    } else if (Object.keys(changes).length) {
      await call('PUT', `/cluster/ha/quorate/order/${encodeURIComponent(rule.rule)}`, changes);
    }
    changed();
  }
</script>

<Dialog
  title={rule ? t('Edit the rule {rule}', { rule: rule.rule }) : t('Add a start order rule')}
  action={rule ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if !guests.length}<NoResources />{/if}
  {#if !rule}<Field name="rule" label={t('Name')} bind:value={form.name} placeholder="app-after-db" />{/if}
  <GuestPicker name="after" label={t('Start first')} {guests} bind:chosen={form.after} />
  <CheckFields
    name="ready"
    label={t('Readiness check')}
    bind:check={form.ready}
    delays
    agent={!form.after.some(sid => sid.startsWith('ct:'))}
  />
  <GuestPicker
    name="resources"
    label={t('Dependent guests')}
    guests={guests.filter(guest => !form.after.includes(sidOf(guest)))}
    bind:chosen={form.resources}
  />
  <Field
    name="timeout"
    label={t('Timeout (s)')}
    bind:value={form.timeout}
    type="number"
    placeholder={TIMEOUT}
    hint={t('After the timeout, the dependent guests start anyway. With 0, they wait indefinitely.')}
  />
  <Field name="comment" label={t('Comment')} bind:value={form.comment} />
</Dialog>
