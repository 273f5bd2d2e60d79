<script lang="ts">
  import type { FirewallIpSetEntry as Entry, FirewallReference } from '../api/answers';
  import { filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import type { Column } from '../ui/columns';
  import { asValues, openForm } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { t, yesNo } from '../ui/words';
  import { guarded } from './changes';
  import { keysOf } from './keys';
  import type { Scope } from './scope';

  const { scope, name }: { scope: Scope; name: string } = $props();

  const path = $derived(`${scope.path}/ipset/${encodeURIComponent(name)}`);
  const entries = live<Entry[]>(() => path, 5);
  const aliases = live<FirewallReference[]>(() => (scope.modifies ? `${scope.path}/refs?type=alias` : ''), 30);

  const edit = (set: string, stored?: Entry) =>
    openForm({
      title: stored ? t('Edit the entry {cidr}', { cidr: stored.cidr }) : t('Add an entry'),
      action: stored ? t('Save') : t('Add'),
      fields: [
        {
          name: 'cidr',
          label: t('Address, network or alias'),
          known: [...new Set(aliases.data?.map(each => `${each.scope}/${each.name}`))],
          required: true,
          when: () => !stored,
        },
        { name: 'comment', label: t('Comment') },
        { name: 'nomatch', label: t('Exception'), type: 'check', hint: t('Takes these addresses out of the set.') },
      ],
      initial: asValues(stored),
      save: values =>
        guarded(force =>
          stored
            ? call('PUT', `${set}/${encodeURIComponent(stored.cidr)}`, { ...values, digest: stored.digest, ...force })
            : call('POST', set, filled({ ...values, ...force })),
        ),
    });

  const remove = (set: string, { cidr, digest }: Entry) =>
    confirm({
      title: t('Remove the entry {cidr}', { cidr }),
      text: t('This changes all rules that use the set {name}.', { name }),
      action: t('Remove'),
      run: () => guarded(force => call('DELETE', `${set}/${encodeURIComponent(cidr)}`, { digest, ...force })),
    });

  const actions = (each: Entry) => [
    { label: t('Edit…'), run: () => edit(path, each) },
    { label: t('Remove…'), danger: true, run: () => remove(path, each) },
  ];
  const columns: Column<Entry>[] = [
    { id: 'cidr', label: t('Address'), text: each => each.cidr },
    { id: 'nomatch', label: t('Exception'), text: each => yesNo(each.nomatch) },
    { id: 'comment', label: t('Comment'), breaks: true, text: each => each.comment ?? '' },
  ];
</script>

<TableSection
  name="firewall-entries"
  title={t('Entries of {name}', { name })}
  of={entries}
  rows={entries.data}
  key={keysOf(entries.data)}
  {columns}
  actions={scope.modifies ? actions : undefined}
  primary={false}
  buttons={scope.modifies ? [{ label: t('Add an entry'), run: () => edit(path) }] : []}
  empty={t('The set is empty.')}
/>
