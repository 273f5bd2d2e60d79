<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  const { close }: { close: () => void } = $props();

  let groupid = $state('');
  let comment = $state('');

  async function add() {
    await call('POST', '/access/groups', { groupid, ...(comment ? { comment } : {}) });
    lookAgain(/access/);
  }
</script>

<Dialog title={t('Add a group')} action={t('Add')} run={add} {close}>
  <p>{t('Members inherit the roles granted to the group.')}</p>
  <Field name="groupid" label={t('Name')} bind:value={groupid} placeholder="admins" />
  <Field name="comment" label={t('Comment')} bind:value={comment} />
</Dialog>
