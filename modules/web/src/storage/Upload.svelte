<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { ApiError, refusal } from '../api/request';
  import { current } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import { percent } from '../ui/units';
  import { t } from '../ui/words';

  /** `path` is the storage's, below /api2/json. */
  const { path, close }: { path: string; close: () => void } = $props();

  let files = $state<FileList>();
  let sent = $state(0);

  /** Uses XMLHttpRequest, which reports progress. */
  const send = (file: File) =>
    new Promise<void>((resolve, reject) => {
      const form = new FormData();
      form.append('content', 'iso');
      form.append('filename', file);
      const request = new XMLHttpRequest();
      request.upload.onprogress = ({ loaded, total }) => (sent = total ? loaded / total : 0);
      request.onerror = () => reject(new Error(t('The upload was interrupted. Nothing was saved to the storage.')));
      request.onload = () => (request.status < 300 ? resolve() : reject(new ApiError(request.status, refusal(request.status, parsed(request.responseText)))));
      request.open('POST', `/api2/json${path}/upload`);
      request.setRequestHeader('CSRFPreventionToken', current()?.csrf ?? '');
      request.send(form);
    });

  function parsed(text: string) {
    try {
      return JSON.parse(text);
    } catch {
      return null;
    }
  }

  async function run() {
    const file = files?.[0];
    if (!file) {
      throw new Error(t('Select a file first.'));
    }
    await send(file);
    lookAgain(/content|resources|tasks/);
  }
</script>

<Dialog title={t('Upload an ISO image')} action={t('Upload')} {run} {close}>
  <div class="field"><label for="file">{t('File')}</label><input id="file" type="file" accept=".iso,.img" bind:files /></div>
  {#if sent > 0}<div><div class="progress" style:--v={percent(sent)} role="progressbar" aria-label={t('Upload')} aria-valuenow={Math.round(sent * 100)}></div><span class="num">{percent(sent)}</span></div>{/if}
</Dialog>
