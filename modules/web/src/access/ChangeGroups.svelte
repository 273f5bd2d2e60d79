<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';
  import type { Group, User } from './access';

  const { user, groups, close }: { user: User; groups: Group[]; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  let chosen = $state((user.groups ?? '').split(',').filter(Boolean));

  async function change() {
    await call('PUT', `/access/users/${encodeURIComponent(user.userid)}`, { groups: chosen.join(',') });
    lookAgain(/access/);
  }
</script>

<Dialog title={t('Groups of {user}', { user: user.userid })} action={t('Save')} run={change} {close}>
  <div class="field">
    {#each groups as group (group.groupid)}<label class="check"><input type="checkbox" bind:group={chosen} value={group.groupid} /> <span>{group.groupid} <span class="dim">{group.comment ?? ''}</span></span></label>{:else}<p class="dim">{t('No groups yet.')}</p>{/each}
  </div>
</Dialog>
