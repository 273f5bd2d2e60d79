<script lang="ts">
  // Sends a file to a storage. Closing the dialog cancels it.
  import { onDestroy } from 'svelte';
  import { lookAgain } from '../api/live.svelte';
  import { ApiError, responseError } from '../api/request';
  import { current } from '../api/session.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { percent } from '../ui/units';
  import { t } from '../ui/words';
  import ChecksumField, { checksumOf } from './ChecksumField.svelte';
  import { EXTENSIONS, storagePath, type Location } from './volumes';

  /** `present` names the files that are there. */
  const { place, content, present, close }: { place: Location; content: string; present: string[]; close: () => void } = $props();

  const id = $props.id();
  const request = new XMLHttpRequest(); // unlike fetch, it reports progress
  onDestroy(() => request.abort());

  let file = $state.raw<File>();
  let filename = $state('');
  let checksum = $state('');
  let sent = $state(0);
  let replacing = $state(false);

  const named = $derived(filename.trim() || (file?.name ?? ''));
  const hint = $derived(t('It must end in one of: {extensions}', { extensions: EXTENSIONS[content].join(' ') }));

  function refused() {
    try {
      const body = JSON.parse(request.responseText);
      return responseError(request.status, body);
    } catch {
      return responseError(request.status, null);
    }
  }

  async function send() {
    const form = new FormData();
    Object.entries({ content, ...checksumOf(checksum) }).forEach(([name, value]) => form.append(name, value));
    form.append('filename', file as File, named);
    await new Promise<void>((resolve, reject) => {
      request.upload.onprogress = ({ loaded, total }) => (sent = total ? loaded / total : 0);
      request.onerror = () => reject(new Error(t('The upload was interrupted. Nothing was saved to the storage.')));
      request.onload = () => (request.status < 300 ? resolve() : reject(refused()));
      request.open('POST', `/api2/json${storagePath(place)}/upload`);
      request.setRequestHeader('CSRFPreventionToken', current()?.csrf ?? '');
      request.send(form);
    }).finally(() => (sent = 0));
    lookAgain(/content|resources|tasks/);
  }

  async function run() {
    if (!file) {
      throw new Error(t('Select a file first.'));
    }
    if (!EXTENSIONS[content].some(extension => named.toLowerCase().endsWith(extension))) {
      throw new ApiError(0, '', { filename: hint });
    }
    checksumOf(checksum);
    replacing = present.includes(named);
    return !replacing && send();
  }
</script>

{#snippet progress()}
  {#if sent > 0}<div>
      <div
        class="progress"
        style:--v="{sent * 100}%"
        role="progressbar"
        aria-label={t('Upload')}
        aria-valuenow={Math.round(sent * 100)}
      ></div>
      <span class="num">{percent(sent)}</span>
    </div>{/if}
{/snippet}

{#if replacing}
  <Confirm
    title={t('Replace {name} on {storage}', { name: named, storage: place.storage })}
    text={t('A file of this name exists, and is overwritten.')}
    action={t('Replace')}
    run={send}
    {close}
  >
    {@render progress()}
  </Confirm>
{:else}
  <Dialog
    title={place.shared
      ? t('Upload to {storage}', { storage: place.storage })
      : t('Upload to {storage} on {node}', { storage: place.storage, node: place.node })}
    action={t('Upload')}
    {run}
    {close}
  >
    <div class="field">
      <label for={id}>{t('File')}</label><input {id} type="file" onchange={event => (file = event.currentTarget.files?.[0])} />
    </div>
    <Field name="filename" label={t('Save as')} bind:value={filename} placeholder={named} {hint} />
    <ChecksumField bind:value={checksum} />
    {@render progress()}
  </Dialog>
{/if}
