<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import type { Role } from './access';

  const { roles, users, close }: { roles: Role[]; users: string[]; close: () => void } = $props();

  let who = $state('');
  let role = $state('PVEAuditor');
  let path = $state('/');
  let propagate = $state(true);

  const privileges = $derived(roles.find(each => each.roleid === role)?.privs ?? '');
  /** USER@REALM, USER@REALM!TOKEN or a group's name. */
  const kind = $derived(who.includes('!') ? 'tokens' : who.includes('@') ? 'users' : 'groups');

  async function add() {
    await call('PUT', '/access/acl', { path, roles: role, [kind]: who, propagate: propagate ? '1' : '0' });
    lookAgain(/access/);
  }
</script>

<Dialog title={t('Add a permission')} action={t('Add')} run={add} {close}>
  <Field name="users" also={['groups', 'tokens']} label={t('Grant to')} bind:value={who} known={users} placeholder="ops@pve" hint={t('A user, an API token or a group.')} />
  <Field name="roles" label={t('Role')} bind:value={role} options={roles.map(each => ({ value: each.roleid, label: each.roleid }))} />
  {#if privileges}<p class="dim written">{privileges.replaceAll(',', ', ')}</p>{/if}
  <Field name="path" label={t('Path')} bind:value={path} known={['/', '/vms', '/storage', '/nodes', '/access']} hint={t('/ covers everything, /vms/100 one guest, /storage/NAME one storage.')} />
  <label class="check"><input type="checkbox" bind:checked={propagate} /> {t('Propagate')}</label>
</Dialog>
