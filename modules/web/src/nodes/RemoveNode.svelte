<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { node, close }: { node: string; close: () => void } = $props();
  let typed = $state('');

  async function remove() {
    if (typed !== node) {
      throw new Error(t('Type {id} to remove {name}.', { id: node, name: node }));
    }
    await call('DELETE', `/cluster/config/nodes/${node}`);
    lookAgain(/resources|status/);
    location.hash = '#/';
  }
</script>

<Dialog title={t('Remove {node} from the cluster', { node })} action={t('Remove')} danger run={remove} {close}>
  <p>{t('The node must be powered off and must not be started again with its current installation. Its votes are removed; the configurations of its guests remain in the cluster.')}</p>
  <Field name="node" label={t('To confirm, type its name: {name}', { name: node })} bind:value={typed} />
</Dialog>
