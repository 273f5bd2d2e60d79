// Disarming HA, and arming it again.
import { call } from '../api/session.svelte';
import { confirm, openLazily } from '../frame/dialogs.svelte';
import { t } from '../ui/words';
import { changed } from './ha';

export const disarm = () => openLazily(() => import('./Disarm.svelte'), {});

export const arm = () =>
  confirm({
    title: t('Arm HA'),
    text: t('The watchdogs are armed again. Failed nodes are fenced, and HA brings each resource to its requested state.'),
    action: t('Arm HA'),
    run: () => call('POST', '/cluster/ha/status/arm-ha').then(changed),
  });
