<script lang="ts">
  // Adds or edits an API token.
  import type { TokenRow } from '../api/answers';
  import { edits, filled, flag } from '../api/edit';
  import { call } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { named, saved } from './access';
  import { dayOf, endOf } from './expiry';
  import { refuse } from './form';
  import { isSelf } from './rights';
  import TokenSecret, { type Secret } from './TokenSecret.svelte';

  /** `users` are the possible owners. */
  const { users, token: given, close }: { users: string[]; token?: TokenRow; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  const token = given;
  // svelte-ignore state_referenced_locally
  let userid = $state(users.find(isSelf) ?? users[0]);
  let tokenid = $state(token?.tokenid ?? '');
  let separate = $state(token?.privsep !== 0);
  let day = $state(dayOf(token?.expire));
  let comment = $state(token?.comment ?? '');

  const values = () => ({ privsep: flag(separate), expire: endOf(day), comment });
  const before = values();
  const path = $derived(`/access/users/${encodeURIComponent(userid)}/token/${encodeURIComponent(tokenid)}`);

  async function add() {
    if (!/^[A-Za-z][\w.-]{1,127}$/.test(tokenid)) {
      refuse('tokenid', t('Begin with a letter, and use at least two letters, digits, dots, hyphens or underscores.'));
    }
    open(TokenSecret, { secret: await saved(call<Secret>('POST', path, filled(values()))) });
    return false;
  }
</script>

<Dialog
  title={token ? t('Edit the API token {token}', { token: `${userid}!${tokenid}` }) : t('Add an API token')}
  action={token ? t('Save') : t('Add')}
  run={token ? () => saved(call('PUT', path, edits(before, values()))) : add}
  {close}
>
  {#if !token}
    <div class="pair even">
      <Field name="tokenid" label={t('Name')} bind:value={tokenid} placeholder="monitoring" />
      <Field name="userid" label={t('User')} bind:value={userid} options={named(users)} />
    </div>
  {/if}
  <Check
    name="privsep"
    label={t('Privilege separation')}
    bind:checked={separate}
    hint={t('If enabled, the token has no privileges until you grant them. Otherwise it has all of the user’s privileges.')}
  />
  <Field name="expire" label={t('Expires')} type="date" bind:value={day} hint={t('At the end of this day. Empty: never.')} />
  <Field name="comment" label={t('Comment')} bind:value={comment} />
</Dialog>
