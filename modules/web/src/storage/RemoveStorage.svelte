<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';

  const { storage, close }: { storage: string; close: () => void } = $props();

  async function remove() {
    await call('DELETE', `/storage/${storage}`);
    lookAgain(/storage|resources/);
    location.hash = '#/storage';
  }
</script>

<Dialog title={t('Remove the storage {storage}', { storage })} action={t('Remove')} danger run={remove} {close}>
  <p>{t('Only the storage definition is removed. The data is kept and is available again if you add the storage back. Until then, guests with disks on it cannot start.')}</p>
</Dialog>
