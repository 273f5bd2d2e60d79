<script lang="ts">
  // Downloads a datastore's key. The browser does not tell whether the file was saved, so the user does.
  import type { ExportedKey } from '../../api/answers';
  import { lookAgain } from '../../api/live.svelte';
  import { call } from '../../api/session.svelte';
  import Dialog from '../../ui/Dialog.svelte';
  import { download } from '../../ui/download';
  import { t } from '../../ui/words';

  const { storage, close }: { storage: string; close: () => void } = $props();

  let downloaded = $state(false);

  async function run() {
    const { key } = await call<ExportedKey>(
      'POST',
      `/storage/${encodeURIComponent(storage)}/quorate/key/export`,
      downloaded ? {} : { record: '0' },
    );
    if (downloaded) {
      lookAgain(/storage|health/);
      return true;
    }
    download(`${storage}.key`, 'application/octet-stream', key);
    downloaded = true;
    return false;
  }
</script>

<Dialog title={t('Export the key of {storage}', { storage })} action={downloaded ? t('I have saved the key') : t('Download')} {run} {close}>
  <p>
    {t(
      'Keep the file outside this cluster and apart from the datastore. Whoever has it can read the backups, and without it they are lost with the cluster.',
    )}
  </p>
  {#if downloaded}<p role="status">{t('Check that your browser has saved {name}.', { name: `${storage}.key` })}</p>{/if}
</Dialog>
