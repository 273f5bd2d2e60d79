<script lang="ts">
  import type { FactorRow } from '../api/answers';
  import { call } from '../api/session.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import { t } from '../ui/words';
  import { saved } from './access';
  import { factorLabel, ownPassword } from './factors';
  import OwnPassword from './OwnPassword.svelte';

  const { userid, factor, close }: { userid: string; factor: FactorRow; close: () => void } = $props();

  let own = $state('');
</script>

<Confirm
  title={t('Remove a second factor of {user}: {factor}', { factor: factorLabel(factor), user: userid })}
  text={t(
    'It is no longer accepted at login. Without any second factor, the password alone is enough, or the user is locked out if the realm requires one.',
  )}
  action={t('Remove')}
  run={() => saved(call('DELETE', `/access/tfa/${encodeURIComponent(userid)}/${encodeURIComponent(factor.id)}`, ownPassword(own)))}
  {close}
>
  <OwnPassword bind:value={own} />
</Confirm>
