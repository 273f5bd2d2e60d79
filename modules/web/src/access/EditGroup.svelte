<script lang="ts">
  // Adds or edits a group.
  import type { GroupRow } from '../api/answers';
  import { filled } from '../api/edit';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { saved } from './access';
  import { required } from './form';

  const { group, close }: { group?: GroupRow; close: () => void } = $props();

  let groupid = $state('');
  // svelte-ignore state_referenced_locally
  let comment = $state(group?.comment ?? '');

  const save = async () =>
    saved(
      group
        ? call('PUT', `/access/groups/${encodeURIComponent(group.groupid)}`, { comment })
        : call('POST', '/access/groups', filled({ groupid: required('groupid', groupid), comment })),
    );
</script>

<Dialog
  title={group ? t('Edit the group {group}', { group: group.groupid }) : t('Add a group')}
  action={group ? t('Save') : t('Add')}
  run={save}
  {close}
>
  {#if !group}<Field name="groupid" label={t('Name')} bind:value={groupid} placeholder="admins" />{/if}
  <Field name="comment" label={t('Comment')} bind:value={comment} />
  <p class="dim">{t('Members inherit the roles granted to the group. To add a member, edit the user.')}</p>
</Dialog>
