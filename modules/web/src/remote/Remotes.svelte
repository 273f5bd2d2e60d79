<script lang="ts">
  // The paired clusters, and the link to each.
  import type { RemoteRow, RemoteStatus } from '../api/answers';
  import { live, type Answer } from '../api/live.svelte';
  import type { Column } from '../ui/columns';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { pairingButtons, remoteActions } from './pairing';
  import { linkOf } from './remote';
  import Status from './Status.svelte';

  const { remotes }: { remotes: Answer<RemoteRow[]> } = $props();

  const statuses = live<RemoteStatus[]>(() => '/cluster/remote-status', 5);
  const statusOf = (row: RemoteRow) => (statuses.error ? undefined : statuses.data?.find(each => each.remote === row.remote));
  const direction = ({ sends, account }: RemoteRow) => (sends && account ? t('both') : sends ? t('to the remote') : t('from the remote'));

  const columns: Column<RemoteRow>[] = [
    { id: 'remote', label: t('Name'), text: row => row.remote },
    { id: 'link', label: t('Status'), text: row => linkOf(statusOf(row)).word },
    { id: 'direction', label: t('Direction'), text: direction },
    { id: 'version', label: t('Version'), text: row => statusOf(row)?.probes.find(probe => probe.version)?.version ?? '' },
    { id: 'addresses', label: t('Addresses'), text: row => row.options.addresses ?? '' },
  ];
</script>

{#snippet link(row: RemoteRow)}<Status sign={linkOf(statusOf(row))} />{/snippet}

<TableSection
  name="remotes"
  title={t('Remotes')}
  of={remotes}
  rows={remotes.data}
  key={row => row.remote}
  {columns}
  cells={{ link }}
  actions={remoteActions}
  buttons={pairingButtons()}
  empty={t('No remotes. Create a token in the cluster that is to receive guests, then add it in the one that runs them.')}
/>
