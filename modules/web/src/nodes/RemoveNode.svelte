<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import { t } from '../ui/words';

  const { node, close }: { node: string; close: () => void } = $props();

  async function run() {
    await call('DELETE', `/cluster/config/nodes/${node}`);
    lookAgain(/resources|status/);
    location.hash = '#/';
  }
</script>

<Confirm
  title={t('Remove {node} from the cluster', { node })}
  text={t(
    'The node must be powered off and must not be started again with its current installation. Its votes are removed; the configurations of its guests remain in the cluster. The cluster then gets new keys and certificates, and all users must log in again.',
  )}
  action={t('Remove')}
  typed={node}
  {run}
  {close}
/>
