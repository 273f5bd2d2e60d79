<script lang="ts">
  // Ceph's monitors, managers or metadata servers.
  import type { CephDaemon } from '../api/answers';
  import { filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import { openForm, plain } from '../ui/forms';
  import Icon from '../ui/Icon.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { finished, mayChange, type CephProperties } from './ceph';
  import { serviceActions } from './services';

  const { kind, node, nodes }: CephProperties & { kind: 'mon' | 'mgr' | 'mds' } = $props();

  const WORDS = {
    mon: { title: t('Monitors'), add: t('Add a monitor'), about: t('Ceph needs a majority of its monitors: three tolerate 1 failure.') },
    mgr: { title: t('Managers'), add: t('Add a manager'), about: t('One manager is active, and a standby takes over if it fails.') },
    mds: {
      title: t('Metadata servers'),
      add: t('Add a metadata server'),
      about: t('Each CephFS needs an active metadata server, and a standby to tolerate a failure.'),
    },
  };
  const STATES: Record<string, string> = {
    running: t('in quorum'),
    stopped: t('out of quorum'),
    active: t('active'),
    standby: t('standby'),
    'up:active': t('active'),
    'up:standby': t('standby'),
  };

  const words = $derived(WORDS[kind]);
  const daemons = live<CephDaemon[]>(() => `/nodes/${node}/ceph/${kind}`, 15);
  const free = $derived(daemons.data ? nodes.filter(each => !daemons.data?.some(daemon => daemon.host === each)) : []);
  const runs = (daemon: CephDaemon) => daemon.state !== 'stopped';

  const add = () =>
    openForm({
      title: words.add,
      text: words.about,
      action: t('Add'),
      fields: [
        { name: 'host', label: t('Node'), options: plain(free) },
        {
          name: 'mon-address',
          label: t('Address'),
          hint: t('Default: the node’s address in Ceph’s public network.'),
          when: () => kind === 'mon',
        },
        {
          name: 'hotstandby',
          label: t('Hot standby'),
          type: 'check',
          hint: t('Standby servers follow the active one, for a faster failover.'),
          when: () => kind === 'mds',
        },
      ],
      save: ({ host, ...values }) => finished(call('POST', `/nodes/${host}/ceph/${kind}/${host}`, filled(values))),
    });

  const destroy = ({ name, host }: CephDaemon) =>
    confirm({
      title: t('Destroy {name} on {node}', { name: `${kind}.${name}`, node: host }),
      text: `${t('The daemon is stopped and its data is deleted.')} ${words.about}`,
      action: t('Destroy'),
      run: () => finished(call('DELETE', `/nodes/${host}/ceph/${kind}/${encodeURIComponent(name)}`)),
    });

  /** Ceph lists only the managers and metadata servers that run, so a stopped one could not be started here. */
  const services = (daemon: CephDaemon) =>
    serviceActions(`${kind}.${daemon.name}`, daemon.host, runs(daemon)).slice(0, kind === 'mon' ? undefined : 1);
  const actions = (daemon: CephDaemon): Choice[] =>
    mayChange() && nodes.includes(daemon.host)
      ? [...services(daemon), { label: t('Destroy…'), danger: true, run: () => destroy(daemon) }]
      : [];

  const columns: Column<CephDaemon>[] = [
    { id: 'name', label: t('Name'), text: daemon => daemon.name },
    { id: 'host', label: t('Node'), text: daemon => daemon.host },
    { id: 'state', label: t('Status'), text: daemon => STATES[daemon.state] ?? daemon.state },
    { id: 'version', label: t('Version'), text: daemon => daemon.ceph_version_short ?? '' },
  ];
</script>

{#snippet name(daemon: CephDaemon)}<Icon shape={runs(daemon) ? 'ok' : 'warn'} tone={runs(daemon) ? 'ok' : 'bad'} />
  <span class="name">{daemon.name}</span>{/snippet}

<TableSection
  name="ceph-{kind}"
  title={words.title}
  of={daemons}
  rows={daemons.data}
  key={daemon => daemon.name}
  {columns}
  cells={{ name }}
  {actions}
  buttons={mayChange() && free.length ? [{ label: words.add, run: add }] : []}
  empty="{t('None is running.')} {words.about}"
/>
