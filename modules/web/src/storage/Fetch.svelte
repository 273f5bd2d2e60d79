<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { decoded } from '../frame/route';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  /** `path` is the storage's, below /api2/json. */
  const { path, close }: { path: string; close: () => void } = $props();

  let url = $state('');
  let filename = $state('');
  let checksum = $state('');

  const named = $derived(filename || decoded(/([^/?#]+)(?:[?#].*)?$/.exec(url)?.[1] ?? ''));

  async function run() {
    const task = await call<string>('POST', `${path}/download-url`, { content: 'iso', url, filename: named, ...(checksum ? { checksum, 'checksum-algorithm': 'sha256' } : {}) });
    lookAgain(/tasks/);
    location.hash = `#/task/${task}`;
  }
</script>

<Dialog title={t('Download an ISO image from a URL')} action={t('Download')} {run} {close}>
  <Field name="url" label={t('URL')} bind:value={url} placeholder="https://…/debian-13.iso" />
  <Field name="filename" label={t('File name')} bind:value={filename} placeholder={named} />
  <Field name="checksum" label="SHA-256" mono bind:value={checksum} hint={t('Optional: the file is rejected if its checksum does not match.')} />
</Dialog>
