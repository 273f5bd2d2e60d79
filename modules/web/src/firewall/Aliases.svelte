<script lang="ts">
  import type { FirewallAlias as Alias } from '../api/answers';
  import { filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import type { Column } from '../ui/columns';
  import { asValues, openForm } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { guarded } from './changes';
  import { keysOf } from './keys';
  import type { Scope } from './scope';

  const { scope }: { scope: Scope } = $props();

  const aliases = live<Alias[]>(() => `${scope.path}/aliases`, 5);

  const edit = ({ path }: Scope, stored?: Alias) =>
    openForm({
      title: stored ? t('Edit the alias {name}', { name: stored.name }) : t('Add an alias'),
      action: stored ? t('Save') : t('Add'),
      fields: [
        { name: 'name', also: ['rename'], label: t('Name'), required: true },
        { name: 'cidr', label: t('Address or network'), placeholder: '192.0.2.0/24', required: true },
        { name: 'comment', label: t('Comment') },
      ],
      initial: asValues(stored),
      save: ({ name, cidr, comment }) =>
        guarded(force =>
          stored
            ? call('PUT', `${path}/aliases/${encodeURIComponent(stored.name)}`, {
                cidr,
                comment,
                ...(name !== stored.name && { rename: name }),
                digest: stored.digest,
                ...force,
              })
            : call('POST', `${path}/aliases`, filled({ name, cidr, comment, ...force })),
        ),
    });

  const remove = ({ path }: Scope, { name, digest }: Alias) =>
    confirm({
      title: t('Remove the alias {name}', { name }),
      text: t('Rules and IP sets can no longer use this name.'),
      action: t('Remove'),
      run: () => guarded(force => call('DELETE', `${path}/aliases/${encodeURIComponent(name)}`, { digest, ...force })),
    });

  const actions = (each: Alias) => [
    { label: t('Edit…'), run: () => edit(scope, each) },
    { label: t('Remove…'), danger: true, run: () => remove(scope, each) },
  ];
  const columns: Column<Alias>[] = [
    { id: 'name', label: t('Name'), text: each => each.name },
    { id: 'cidr', label: t('Address or network'), breaks: true, text: each => each.cidr },
    { id: 'comment', label: t('Comment'), breaks: true, text: each => each.comment ?? '' },
  ];
</script>

<TableSection
  name="firewall-aliases"
  title={t('Aliases')}
  of={aliases}
  rows={aliases.data}
  key={keysOf(aliases.data)}
  {columns}
  actions={scope.modifies ? actions : undefined}
  buttons={scope.modifies ? [{ label: t('Add an alias'), run: () => edit(scope) }] : []}
  empty={t('No aliases. An alias names an address or a network for use in rules.')}
/>
