<script lang="ts">
  import type { CephFileSystem } from '../api/answers';
  import { filled } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import type { Column } from '../ui/columns';
  import { openForm } from '../ui/forms';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { finished, mayChange } from './ceph';

  const { node }: { node: string } = $props();

  const systems = live<CephFileSystem[]>(() => `/nodes/${node}/ceph/fs`, 15);

  const add = () =>
    openForm({
      title: t('Create a CephFS'),
      text: t('It needs a running metadata server.'),
      action: t('Create'),
      fields: [
        { name: 'name', label: t('Name'), required: true },
        { name: 'pg_num', label: t('Placement groups'), type: 'number', placeholder: '128' },
        { name: 'add-storage', label: t('Add a storage with the same name'), type: 'check' },
      ],
      initial: { name: 'cephfs', 'add-storage': '1' },
      save: ({ name, ...values }) => finished(call('POST', `/nodes/${node}/ceph/fs/${encodeURIComponent(name)}`, filled(values))),
    });

  const destroy = ({ name }: CephFileSystem) =>
    openForm({
      title: t('Destroy the CephFS {name}', { name }),
      text: t('All files in it are lost.'),
      action: t('Destroy'),
      danger: true,
      typed: name,
      fields: [
        { name: 'remove-storages', label: t('Remove the storages that use it'), type: 'check' },
        { name: 'remove-pools', label: t('Destroy its pools'), type: 'check' },
      ],
      initial: { 'remove-storages': '1' },
      save: values => finished(call('DELETE', `/nodes/${node}/ceph/fs/${encodeURIComponent(name)}`, values)),
    });

  const columns: Column<CephFileSystem>[] = [
    { id: 'name', label: t('Name'), text: each => each.name },
    { id: 'data', label: t('Data pool'), text: each => each.data_pool },
    { id: 'metadata', label: t('Metadata pool'), text: each => each.metadata_pool },
  ];
  const actions = (each: CephFileSystem) => (mayChange() ? [{ label: t('Destroy…'), danger: true, run: () => destroy(each) }] : []);
</script>

<TableSection
  name="ceph-fs"
  title={t('File systems')}
  of={systems}
  rows={systems.data}
  key={each => each.name}
  {columns}
  {actions}
  buttons={mayChange() ? [{ label: t('Create a CephFS'), run: add }] : []}
  empty={t('No CephFS yet. It stores ISO images, templates and backups for all nodes.')}
/>
