<script lang="ts">
  // Adds or edits a mount point, or edits the root disk.
  import { ApiError } from '../api/request';
  import { storageOf } from '../guests/hardware';
  import { spaceLimit } from '../guests/hardware/limits';
  import StorageField, { required } from '../guests/hardware/StorageField.svelte';
  import ConfigDialog from '../guests/settings/ConfigDialog.svelte';
  import { Draft } from '../guests/settings/draft.svelte';
  import Input from '../guests/settings/Input.svelte';
  import { plain, type Editor } from '../guests/settings/kinds';
  import { valueAt, type Typed } from '../guests/settings/values';
  import type { Storage } from '../guests/storages';
  import Checks from '../ui/Checks.svelte';
  import SizeField from '../ui/SizeField.svelte';
  import { GIB } from '../ui/sizes';
  import { t } from '../ui/words';
  import { isOnHost } from './resources';
  import { newVolume } from './volumes';

  /** For a new mount point without a new volume: `volume` is an unused one, or "/" for a path of the host. */
  const { volume: given, ...editor }: Editor & { volume?: string } = $props();

  // svelte-ignore state_referenced_locally
  const [{ guest, config, key }, volume] = [editor, given];
  const adding = !(key in config);
  const allocates = adding && !volume;
  const onHost = volume === '/' || isOnHost(config, key);
  const root = key === 'rootfs';
  const draft = new Draft(config, adding && !onHost ? { [`${key}.volume`]: volume ?? '', [`${key}.backup`]: '1' } : {});
  const options = plain('discard', 'lazytime', 'noatime', 'nosuid', ...(root ? [] : ['nodev', 'noexec']));

  let storage = $state.raw<Storage>();
  let size = $state('8 GiB');

  function decide(): Typed {
    const relative = [...(onHost ? ['volume'] : []), ...(root ? [] : ['mp'])]
      .map(part => `${key}.${part}`)
      .filter(at => !draft.get(at).trim().startsWith('/') && (adding || draft.get(at) !== valueAt(config, at)));
    if (relative.length) {
      throw new ApiError(0, '', Object.fromEntries(relative.map(at => [at, t('Enter an absolute path.')])));
    }
    // Without the property, a new mount point is backed up, and an existing one stays as it is.
    const excluded = draft.typed[`${key}.backup`] === '' ? { [`${key}.backup`]: '0' } : {};
    return allocates ? { ...excluded, [`${key}.volume`]: newVolume(required(storage), 'size', size) } : excluded;
  }
</script>

<ConfigDialog {...editor} {adding} {draft} {decide}>
  {#if allocates}
    <div class="pair even">
      <StorageField node={guest.node} content="rootdir" preferred={storageOf(valueAt(config, 'rootfs.volume'))} bind:storage />
      <SizeField name="size" label={t('Size')} unit={GIB} limit={spaceLimit(storage)} bind:value={size} />
    </div>
  {:else if onHost}
    <Input
      at="{key}.volume"
      label={t('Path on the host')}
      mono
      placeholder="/srv/share"
      hint={t('A directory or a block device. It is never backed up, cloned or included in snapshots.')}
    />
  {:else}
    <p class="dim written">{draft.get(`${key}.volume`)}</p>
  {/if}
  {#if !root}<Input at="{key}.mp" label={t('Path in the container')} mono placeholder="/srv/data" />{/if}
  {#if onHost}
    <Input
      at="{key}.shared"
      label={t('Shared')}
      absent={false}
      hint={t('All nodes have the same files at this path. Otherwise the container can neither migrate nor fail over.')}
    />
  {:else}
    {#if !root}<Input at="{key}.backup" label={t('Include in backups')} absent={false} />{/if}
    <Input at="{key}.replicate" label={t('Include in replication')} absent={true} />
  {/if}
  <Input at="{key}.ro" label={t('Read-only')} absent={false} />
  <Checks
    name="{key}.mountoptions"
    label={t('Mount options')}
    {options}
    bind:values={
      () => draft.get(`${key}.mountoptions`).split(';').filter(Boolean), values => draft.set(`${key}.mountoptions`, values.join(';'))
    }
  />
</ConfigDialog>
