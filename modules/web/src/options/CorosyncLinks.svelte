<script lang="ts">
  // The networks over which the nodes exchange their votes.
  import type { LinkEnd } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { call, current, isRoot } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import { finishing } from '../guests/operations';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import { openForm, plain, type FormField } from '../ui/forms';
  import Icon from '../ui/Icon.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import QDevice from './QDevice.svelte';

  const clustered = Boolean(current()?.cluster);
  const ends = live<LinkEnd[]>(() => (clustered ? '/cluster/quorate/links' : ''), 10);
  const links = $derived([...new Set(ends.data?.map(end => end.link))].sort());
  const endsOf = (link: number) => (ends.data ?? []).filter(end => end.link === link);

  const finished = finishing(/links|health/);

  const network: FormField = {
    name: 'network',
    label: t('Network'),
    required: true,
    placeholder: '10.0.2.0/24',
    hint: t('Every node must have an address in it.'),
  };

  const add = () =>
    openForm({
      title: t('Add a Corosync link'),
      text: t('A link on a separate network keeps the cluster together when another link fails.'),
      action: t('Add'),
      fields: [
        { name: 'link', label: t('Link'), options: plain([0, 1, 2, 3, 4, 5, 6, 7].filter(link => !links.includes(link)).map(String)) },
        network,
      ],
      save: values => finished(call('POST', '/cluster/quorate/links', values)),
    });

  const move = (link: number) =>
    openForm({
      title: t('Move link {link} to another network', { link }),
      text: t('The link is down during the change, and the cluster depends on its other links.'),
      action: t('Save'),
      danger: true,
      fields: [network],
      save: values => finished(call('PUT', `/cluster/quorate/links/${link}`, values)),
    });

  const remove = (link: number) =>
    confirm({
      title: t('Remove link {link}', { link }),
      text: t('The nodes stop using it, and the cluster depends on its other links.'),
      action: t('Remove'),
      run: () => finished(call('DELETE', `/cluster/quorate/links/${link}`)),
    });

  const actions = (link: number): Choice[] => [
    { label: t('Edit…'), run: () => move(link) },
    ...(links.length > 1 ? [{ label: t('Remove…'), danger: true, run: () => remove(link) }] : []),
  ];
  const columns: Column<number>[] = [
    { id: 'link', label: t('Link'), text: link => t('Link {link}', { link }) },
    {
      id: 'nodes',
      label: t('Nodes'),
      text: link =>
        endsOf(link)
          .map(end => `${end.node} ${end.address}`)
          .join(', '),
    },
  ];
</script>

{#snippet nodes(link: number)}
  {#each endsOf(link) as { node, address, connected } (node)}
    <p>
      <Icon shape={connected ? 'ok' : 'warn'} tone={connected ? 'ok' : 'warn'} />
      {node} <span class="dim">{address}</span>
      {connected ? '' : t('does not reach all nodes')}
    </p>
  {/each}
{/snippet}

{#if clustered}
  <TableSection
    name="links"
    title={t('Corosync links')}
    of={ends}
    rows={links}
    key={String}
    {columns}
    cells={{ nodes }}
    actions={isRoot() ? actions : undefined}
    buttons={isRoot() && ends.data ? [{ label: t('Add a Corosync link'), run: add }] : []}
    empty=""
  />
  <QDevice />
{:else}
  <p class="empty">{t('This node is in no cluster, so it has no Corosync links.')}</p>
{/if}
