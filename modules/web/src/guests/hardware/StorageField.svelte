<script lang="ts" module>
  import { ApiError } from '../../api/request';
  import { t } from '../../ui/words';
  import type { Storage } from '../storages';

  /** @throws ApiError that the dialog shows below the field */
  export function required(storage: Storage | undefined): Storage {
    if (!storage) {
      throw new ApiError(0, t('Select a storage.'), { storage: t('Select a storage.') });
    }
    return storage;
  }
</script>

<script lang="ts">
  // The storage for a new volume, among those of a node that the user may allocate on.
  import Field from '../../ui/Field.svelte';
  import { targetsOn, withRoom } from '../storages';
  import { beforeSubmit } from '../../ui/choices.svelte';
  import EnableContent from '../../storage/EnableContent.svelte';

  interface Properties {
    node: string;
    label?: string;
    content?: string;
    /** Preselected if it is offered; otherwise a shared storage is. */
    preferred?: string;
    /** Not offered. */
    except?: string;
    storage: Storage | undefined;
  }

  let { node, label = t('Storage'), content = 'images', preferred, except, storage = $bindable() }: Properties = $props();

  let storages = $state.raw<Storage[]>([]);
  let warning = $state('');

  const load = () =>
    targetsOn(node, content).then(
      all => {
        const found = all.filter(each => each.storage !== except);
        storages = found;
        storage = found.find(each => each.storage === preferred) ?? found.find(each => each.shared) ?? found[0];
        warning = found.length ? '' : t('{node} has no active storage for disks that you may use.', { node });
      },
      error => (warning = error.message),
    );
  beforeSubmit(load());
</script>

<Field
  name="storage"
  {label}
  options={withRoom(storages)}
  {warning}
  bind:value={() => storage?.storage ?? '', name => (storage = storages.find(each => each.storage === name))}
/>
{#if warning}<EnableContent {node} {content} enabled={load} />{/if}
