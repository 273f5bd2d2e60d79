<script lang="ts">
  // IP sets or security groups, and below them the content of the selected one.
  import type { FirewallGroup as Group, FirewallIpSet as IpSet } from '../api/answers';
  import { filled, type Values } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { place, vary } from '../frame/place.svelte';
  import type { Column } from '../ui/columns';
  import { asValues, openForm } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { guarded } from './changes';
  import { keysOf } from './keys';
  import IpSetEntries from './IpSetEntries.svelte';
  import Rules from './Rules.svelte';
  import type { Scope } from './scope';

  type List = Pick<IpSet, 'name' | 'comment' | 'digest'>;

  const { scope, kind }: { scope: Scope; kind: 'ipset' | 'groups' } = $props();

  const KINDS = {
    ipset: {
      parameter: 'name',
      title: t('IP sets'),
      add: t('Add an IP set'),
      edit: (name: string) => t('Edit the IP set {name}', { name }),
      remove: (name: string) => t('Remove the IP set {name}', { name }),
      removal: t('The set is deleted with all its entries.'),
      empty: t('No IP sets. A rule refers to a set of addresses as +name.'),
    },
    groups: {
      parameter: 'group',
      title: t('Security groups'),
      add: t('Add a security group'),
      edit: (name: string) => t('Edit the security group {name}', { name }),
      remove: (name: string) => t('Remove the security group {name}', { name }),
      removal: t('The group is deleted. It must be empty and unused.'),
      empty: t('No security groups. A group is a list of rules that nodes and guests share.'),
    },
  };

  const its = $derived(KINDS[kind]);
  const answer = live<(IpSet | Group)[]>(() => (kind === 'ipset' ? `${scope.path}/ipset` : '/cluster/firewall/groups'), 5);
  const rows = $derived<List[]>(answer.data?.map(each => ('group' in each ? { ...each, name: each.group } : each)) ?? []);
  const selected = $derived((rows.find(each => each.name === place().query.get('name')) ?? rows.at(0))?.name);
  const special = $derived(
    scope.guest
      ? t('The set ipfilter-net0 limits the source addresses of net0, and so on.')
      : t('The set management may reach the nodes’ web console and SSH. Packets from the set blacklist are dropped.'),
  );

  const edit = ({ path }: Scope, stored?: List) =>
    openForm({
      title: stored ? its.edit(stored.name) : its.add,
      action: stored ? t('Save') : t('Add'),
      fields: [
        { name: 'name', also: ['group', 'rename'], label: t('Name'), required: true, hint: kind === 'ipset' ? special : undefined },
        { name: 'comment', label: t('Comment') },
      ],
      initial: asValues(stored),
      save: ({ name, comment }) =>
        guarded(async force => {
          const values = stored ? { comment, rename: stored.name, digest: stored.digest } : filled({ comment });
          await call('POST', `${path}/${kind}`, { [its.parameter]: name, ...values, ...force });
          vary({ name });
        }),
    });

  /** For a set, `force` deletes the entries too, and a lockout has a parameter of its own. */
  const withEntries = ({ force = '' }: Values) => filled({ force: '1', 'force-lockout': force });

  const remove = ({ path }: Scope, { name }: List) =>
    confirm({
      title: its.remove(name),
      text: its.removal,
      action: t('Remove'),
      run: () =>
        guarded(force => call('DELETE', `${path}/${kind}/${encodeURIComponent(name)}`, kind === 'ipset' ? withEntries(force) : force)),
    });

  const actions = (each: List) => [
    { label: t('Edit…'), run: () => edit(scope, each) },
    { label: t('Remove…'), danger: true, run: () => remove(scope, each) },
  ];
  const columns: Column<List>[] = [
    { id: 'name', label: t('Name'), text: each => each.name },
    { id: 'comment', label: t('Comment'), breaks: true, text: each => each.comment ?? '' },
  ];
</script>

{#snippet selector({ name }: List)}
  <label class="check"><input type="radio" name={kind} checked={name === selected} onchange={() => vary({ name })} />{name}</label>
{/snippet}

<TableSection
  name="firewall-{kind}"
  title={its.title}
  of={answer}
  {rows}
  key={keysOf(rows)}
  {columns}
  cells={{ name: selector }}
  actions={scope.modifies ? actions : undefined}
  buttons={scope.modifies ? [{ label: its.add, run: () => edit(scope) }] : []}
  empty={its.empty}
/>
{#if selected && kind === 'ipset'}
  <IpSetEntries {scope} name={selected} />
{:else if selected}
  <Rules {scope} group={selected} />
{/if}
