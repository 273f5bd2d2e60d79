<script lang="ts">
  import type { UserFactors, UserRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { nodesTime } from '../api/request';
  import { call, may, mayOn } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { t } from '../ui/words';
  import { changeUser, REFRESH_SECONDS, saved } from './access';
  import EditToken from './EditToken.svelte';
  import EditUser from './EditUser.svelte';
  import EffectivePermissions from './EffectivePermissions.svelte';
  import { expiryOrder, expiryText, hasExpired } from './expiry';
  import { typeWord } from './factors';
  import Password from './Password.svelte';
  import { groupsOf, hasPassword, isSelf, mayAdminister, mayAllocateIn, mayEquip, realmOf, ROOT } from './rights';
  import SecondFactors from './SecondFactors.svelte';

  const users = live<UserRow[]>(() => '/access/users?full=1', REFRESH_SECONDS);
  const factors = live<UserFactors[]>(() => '/access/tfa', REFRESH_SECONDS);

  const factorsOf = (user: UserRow) => factors.data?.find(each => each.userid === user.userid);
  const isLocked = (user: UserRow) => Boolean(factorsOf(user)?.['tfa-locked-until']);

  function factorText(user: UserRow) {
    if (!factors.data) {
      return factors.error ? t('unknown') : '';
    }
    const types = new Set(
      factorsOf(user)
        ?.entries.filter(each => each.enable)
        .map(each => typeWord(each.type)),
    );
    return [...types].join(', ') || t('no');
  }

  const problem = (user: UserRow) =>
    user.enable === 0
      ? t('account disabled')
      : hasExpired(user.expire, nodesTime())
        ? t('account expired')
        : isLocked(user)
          ? t('two-factor locked')
          : '';

  const columns: Column<UserRow>[] = [
    { id: 'userid', label: t('User'), text: user => user.userid },
    { id: 'name', label: t('Name'), text: user => [user.firstname, user.lastname].filter(Boolean).join(' ') },
    { id: 'status', label: t('Status'), text: user => problem(user) || t('account enabled') },
    { id: 'expire', label: t('Expires'), text: user => expiryText(user.expire), order: user => expiryOrder(user.expire) },
    { id: 'groups', label: t('Groups'), text: user => groupsOf(user).join(', ') },
    { id: 'tfa', label: t('Two-factor'), text: factorText },
    { id: 'email', label: t('Email'), text: user => user.email ?? '', optional: true },
    { id: 'tokens', label: t('API tokens'), text: user => (user.tokens ?? []).map(token => token.tokenid).join(', '), optional: true },
    { id: 'comment', label: t('Comment'), text: user => user.comment ?? '' },
  ];

  const disable = ({ userid }: UserRow) =>
    confirm({
      title: t('Disable the user {user}', { user: userid }),
      text: t(
        'The user’s sessions and API tokens stop working at once, and open consoles are closed. The account and its permissions are kept.',
      ),
      action: t('Disable'),
      run: () => changeUser(userid, { enable: '0' }),
    });

  const remove = ({ userid }: UserRow) =>
    confirm({
      title: t('Remove the user {user}', { user: userid }),
      text: t(
        'The account is deleted with its password, API tokens, second factors, group memberships and permissions. This cannot be undone.',
      ),
      action: t('Remove'),
      run: () => saved(call('DELETE', `/access/users/${encodeURIComponent(userid)}`)),
    });

  function actions(user: UserRow): Choice[] {
    const { userid } = user;
    const refused = t('Could not change {user}', { user: userid });
    const administers = mayAdminister(user);
    const allocates = administers && mayAllocateIn(realmOf(userid));
    const unlock = () => saved(call('PUT', `/access/users/${encodeURIComponent(userid)}/unlock-tfa`));
    return [
      administers && { label: t('Edit…'), run: () => open(EditUser, { user }) },
      hasPassword(userid) && (allocates || isSelf(userid)) && { label: t('Change password…'), run: () => open(Password, { userid }) },
      mayEquip(user) && { label: t('Two-factor authentication…'), run: () => open(SecondFactors, { userid }) },
      administers && isLocked(user) && { label: t('Unlock two-factor'), hint: t('on this node'), run: () => attempt(refused, unlock) },
      mayEquip(user) && { label: t('Create an API token…'), run: () => open(EditToken, { users: [userid] }) },
      (isSelf(userid) || mayOn('/access', 'Sys.Audit')) && {
        label: t('Effective permissions…'),
        run: () => open(EffectivePermissions, { userid }),
      },
      administers &&
        user.enable === 0 && { label: t('Enable account'), run: () => attempt(refused, () => changeUser(userid, { enable: '1' })) },
      administers && user.enable !== 0 && !isSelf(userid) && { label: t('Disable account…'), run: () => disable(user) },
      allocates && !isSelf(userid) && userid !== ROOT && { label: t('Remove…'), danger: true, run: () => remove(user) },
    ].filter(choice => choice !== false);
  }
</script>

{#snippet userid(user: UserRow)}<span class="name">{user.userid}</span>{/snippet}
{#snippet status(user: UserRow)}{#if problem(user)}<Icon
      shape={user.enable === 0 ? 'stop' : 'warn'}
      tone={user.enable === 0 ? 'off' : 'warn'}
    />
    {problem(user)}{:else}<Icon shape="ok" tone="ok" /> {t('account enabled')}{/if}{/snippet}

<TableSection
  name="users"
  title={t('Users')}
  of={users}
  rows={users.data}
  key={user => user.userid}
  {columns}
  cells={{ userid, status }}
  {actions}
  empty={t('No users.')}
  buttons={may('User.Modify') && may('Realm.AllocateUser') ? [{ label: t('Add a user'), run: () => open(EditUser, {}) }] : []}
/>
