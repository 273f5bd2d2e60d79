<script lang="ts">
  // Users, groups and their permissions.
  import { live, lookAgain } from '../api/live.svelte';
  import { call, current, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import type { Acl, Group, Role, User } from './access';
  import AddGroup from './AddGroup.svelte';
  import AddPermission from './AddPermission.svelte';
  import AddToken from './AddToken.svelte';
  import AddUser from './AddUser.svelte';
  import ChangeGroups from './ChangeGroups.svelte';
  import Password from './Password.svelte';
  import SecondFactors from './SecondFactors.svelte';

  const users = live<User[]>(() => '/access/users?full=1', 15);
  const groups = live<Group[]>(() => '/access/groups', 15);
  const acls = live<Acl[]>(() => '/access/acl', 15);
  const roles = live<Role[]>(() => '/access/roles', 60);

  const mayUsers = may('User.Modify');
  const mayPermit = may('Permissions.Modify');
  const holders = $derived([...(users.data ?? []).map(user => user.userid)]);

  const change = (refused: string, verb: 'PUT' | 'DELETE', path: string, parameters: Record<string, string> = {}) =>
    attempt(refused, async () => {
      await call(verb, path, parameters);
      lookAgain(/access/);
    });

  const take = ({ path, type, ugid, roleid }: Acl) => change(t('Could not revoke the role {role}', { role: roleid }), 'PUT', '/access/acl', { path, roles: roleid, [`${type}s`]: ugid, delete: '1' });

  function choices(user: User) {
    const refused = t('Could not change {user}', { user: user.userid });
    const path = `/access/users/${encodeURIComponent(user.userid)}`;
    const self = user.userid === current()?.user;
    return [
      ...(user.userid.endsWith('@pve') ? [{ label: t('Change password…'), run: () => open(Password, { userid: user.userid }) }] : []),
      ...(self || mayUsers ? [{ label: t('Two-factor authentication…'), hint: t('security key, TOTP or recovery keys'), run: () => open(SecondFactors, { userid: user.userid }) }] : []),
      { label: t('Create an API token…'), hint: t('for scripts and other programs'), run: () => open(AddToken, { userid: user.userid }) },
      ...(mayUsers ? [{ label: t('Groups…'), run: () => open(ChangeGroups, { user, groups: groups.data ?? [] }) }] : []),
      ...(mayUsers && !self
        ? [
            user.enable === 0 ? { label: t('Enable account'), run: () => change(refused, 'PUT', path, { enable: '1' }) } : { label: t('Disable account'), hint: t('keeps the user and its permissions'), run: () => change(refused, 'PUT', path, { enable: '0' }) },
            { label: t('Remove'), hint: t('including tokens and permissions'), danger: true, run: () => change(refused, 'DELETE', path) },
          ]
        : []),
    ];
  }
</script>

{#snippet addUser()}{#if mayUsers}<button class="link" onclick={() => open(AddUser, { roles: roles.data ?? [] })}>{t('Add a user')}</button>{/if}{/snippet}
{#snippet addGroup()}{#if may('Group.Allocate')}<button class="link" onclick={() => open(AddGroup, {})}>{t('Add a group')}</button>{/if}{/snippet}
{#snippet permit()}{#if mayPermit}<button class="link" onclick={() => open(AddPermission, { roles: roles.data ?? [], users: holders })}>{t('Add a permission')}</button>{/if}{/snippet}

<div class="head"><h1>{t('Access')}</h1></div>
<Section title={t('Users')} end={addUser}>
  <Awaited of={users} rows={4} />
  {#if users.data}
    <table class="table">
      <thead><tr><th>{t('User')}</th><th>{t('Name')}</th><th>{t('Groups')}</th><th>{t('API tokens')}</th><th>{t('Comment')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
      <tbody>
        {#each users.data as user (user.userid)}
          {@const out = user.enable === 0}
          <tr class:dim={out}>
            <td><Icon shape={out ? 'stop' : 'ok'} tone={out ? 'off' : 'ok'} word={out ? t('account disabled') : t('account enabled')} /> <span class="name">{user.userid}</span></td>
            <td>{[user.firstname, user.lastname].filter(Boolean).join(' ')}</td>
            <td data-label={t('in')}>{user.groups ?? ''}</td>
            <td data-label={t('tokens:')}>{(user.tokens ?? []).map(token => token.tokenid).join(', ')}</td>
            <td class="dim">{user.comment ?? ''}</td>
            <td class="right act"><Menu label={t('Actions')} about={user.userid} quiet choices={choices(user)} /></td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</Section>
<Section title={t('Groups')} end={addGroup}>
  <Awaited of={groups} rows={1} />
  {#if groups.data?.length === 0}<p class="empty">{t('No groups. Use a group to grant roles to several users at once.')}</p>{/if}
  <ul class="lines">
    {#each groups.data ?? [] as group (group.groupid)}
      <li class="rule">
        <span><b>{group.groupid}</b> {(group.users ?? '').split(',').filter(Boolean).join(', ') || t('no members')}{#if group.comment}&ensp;<span class="dim">{group.comment}</span>{/if}</span>
        {#if may('Group.Allocate')}<button class="link" aria-label="{t('Remove')}: {group.groupid}" onclick={() => change(t('Could not remove the group {group}', { group: group.groupid }), 'DELETE', `/access/groups/${encodeURIComponent(group.groupid)}`)}>{t('Remove')}</button>{/if}
      </li>
    {/each}
  </ul>
</Section>
<Section title={t('Permissions')} end={permit}>
  <Awaited of={acls} />
  {#if acls.data?.length === 0}<p class="empty">{t('No permissions that you can modify. root@pam has all privileges.')}</p>{/if}
  {#if acls.data?.length}
    <table class="table">
      <thead><tr><th>{t('User, group or token')}</th><th>{t('Role')}</th><th>{t('Path')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
      <tbody>
        {#each acls.data as acl (acl.path + acl.type + acl.ugid + acl.roleid)}
          <tr>
            <td class="name">{acl.type === 'group' ? t('group {name}', { name: acl.ugid }) : acl.ugid}</td>
            <td>{acl.roleid}</td>
            <td>{acl.path === '/' ? t('/ (all paths)') : acl.path}{#if !acl.propagate} <span class="dim">({t('not propagated')})</span>{/if}</td>
            <td class="right act"><button class="link" onclick={() => take(acl)}>{t('Remove')}</button></td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</Section>
