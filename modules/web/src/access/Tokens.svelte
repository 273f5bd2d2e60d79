<script lang="ts">
  import type { TokenRow, UserRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { nodesTime } from '../api/request';
  import { call, mayOn } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import type { Choice } from '../ui/choice';
  import type { Column } from '../ui/columns';
  import Icon from '../ui/Icon.svelte';
  import TableSection from '../ui/TableSection.svelte';
  import { t, yesNo } from '../ui/words';
  import { REFRESH_SECONDS, saved } from './access';
  import EditToken from './EditToken.svelte';
  import EffectivePermissions from './EffectivePermissions.svelte';
  import { expiryOrder, expiryText, hasExpired } from './expiry';
  import { isSelf, mayEquip } from './rights';
  import TokenSecret, { type Secret } from './TokenSecret.svelte';

  interface Row {
    /** USER@REALM!NAME */
    id: string;
    user: UserRow;
    token: TokenRow;
  }

  const users = live<UserRow[]>(() => '/access/users?full=1', REFRESH_SECONDS);
  const rows = $derived(
    (users.data ?? []).flatMap(user => (user.tokens ?? []).map(token => ({ id: `${user.userid}!${token.tokenid}`, user, token }))),
  );
  const owners = $derived((users.data ?? []).filter(mayEquip).map(user => user.userid));

  const columns: Column<Row>[] = [
    { id: 'id', label: t('Token ID'), text: row => row.id },
    { id: 'expire', label: t('Expires'), text: row => expiryText(row.token.expire), order: row => expiryOrder(row.token.expire) },
    { id: 'privsep', label: t('Privilege separation'), text: row => yesNo(row.token.privsep !== 0) },
    { id: 'comment', label: t('Comment'), text: row => row.token.comment ?? '' },
  ];

  const pathOf = ({ user, token }: Row) => `/access/users/${encodeURIComponent(user.userid)}/token/${encodeURIComponent(token.tokenid)}`;

  const regenerate = (row: Row) =>
    confirm({
      title: t('Regenerate the secret of {token}', { token: row.id }),
      text: t('The current secret stops working at once. The token keeps its permissions.'),
      action: t('Regenerate'),
      run: async () => {
        open(TokenSecret, { secret: await call<Secret>('PUT', pathOf(row), { regenerate: '1' }) });
        return false;
      },
    });

  const remove = (row: Row) =>
    confirm({
      title: t('Remove the API token {token}', { token: row.id }),
      text: t('The token and its permissions are deleted. Programs that use it lose their access at once.'),
      action: t('Remove'),
      run: () => saved(call('DELETE', pathOf(row))),
    });

  const actions = (row: Row): Choice[] =>
    [
      mayEquip(row.user) && { label: t('Edit…'), run: () => open(EditToken, { users: [row.user.userid], token: row.token }) },
      (isSelf(row.user.userid) || mayOn('/access', 'Sys.Audit')) && {
        label: t('Effective permissions…'),
        run: () => open(EffectivePermissions, { userid: row.id }),
      },
      mayEquip(row.user) && { label: t('Regenerate secret…'), run: () => regenerate(row) },
      mayEquip(row.user) && { label: t('Remove…'), danger: true, run: () => remove(row) },
    ].filter(choice => choice !== false);
</script>

{#snippet id(row: Row)}<span class="name">{row.id}</span>{/snippet}
{#snippet expire({ token }: Row)}{#if hasExpired(token.expire, nodesTime())}<Icon shape="warn" tone="warn" word={t('expired')} />{/if}
  {expiryText(token.expire)}{/snippet}

<TableSection
  name="tokens"
  title={t('API tokens')}
  of={users}
  {rows}
  key={row => row.id}
  {columns}
  cells={{ id, expire }}
  {actions}
  empty={t('No API tokens. A token lets a program use the API without a password.')}
  buttons={owners.length > 0 ? [{ label: t('Add an API token'), run: () => open(EditToken, { users: owners }) }] : []}
/>
