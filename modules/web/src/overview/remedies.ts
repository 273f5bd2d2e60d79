// The buttons of a finding: the pages that deal with it, and its remedy where the console has one.
import { lookAgain } from '../api/live.svelte';
import { isRoot, mayOn } from '../api/session.svelte';
import { confirm, openLazily } from '../frame/dialogs.svelte';
import { ejectCds } from '../guests/configure';
import { label, type Guest } from '../guests/guests';
import { arm } from '../ha/arming';
import { exitMaintenance } from '../nodes/actions';
import { localCds } from '../nodes/maintenance';
import { t } from '../ui/words';
import { linksOf, type Link } from './links';
import type { Finding } from './report';

export interface Remedy extends Partial<Link> {
  label: string;
  run?: () => void;
  /** Replaces the server's remedy, which names the command for this button. */
  hint?: string;
}

const eject = (guest: Guest, drive: string) =>
  confirm({
    title: t('Eject the CD of {guest}', { guest: label(guest) }),
    text: t('The guest loses access to the image in {drive}, and can then migrate.', { drive }),
    action: t('Eject'),
    run: async () => {
      await ejectCds(guest, [drive]);
      lookAgain(/config|ha|health/);
    },
  });

function action({ id, title, 'title-coded': reason, node }: Finding, guest: Guest | undefined): Remedy | undefined {
  const managesHa = mayOn('/', 'Sys.Console');
  const left = { sid: id, stays: 1, reason: title, 'reason-coded': reason } as const;
  const [drive] = localCds(left);
  if (['quorum/margin', 'quorum/two-node'].includes(id) && isRoot()) {
    return {
      label: t('Add a QDevice…'),
      run: () => openLazily(() => import('../nodes/Witness.svelte'), {}),
      hint: t('Add a third vote: another node, or a QDevice.'),
    };
  }
  if (id === 'ha/disarmed' && managesHa) {
    return { label: t('Arm HA…'), run: arm, hint: t('Arm it when the work is done.') };
  }
  if (node && id === `ha/maintenance:${node}` && managesHa) {
    return {
      label: t('Exit maintenance mode'),
      run: () => exitMaintenance(node),
      hint: t('HA places no guests on it until maintenance mode ends.'),
    };
  }
  if (id.startsWith('ha/maintenance-stuck:') && drive && guest && mayOn(`/vms/${guest.vmid}`, 'VM.Config.CDROM')) {
    return { label: t('Eject CD…'), run: () => eject(guest, drive) };
  }
  return undefined;
}

/** @param guest the finding's subject, if it is one */
export function remedies(finding: Finding, guest?: Guest): Remedy[] {
  const own = action(finding, guest);
  return [...linksOf(finding), ...(own ? [own] : [])];
}
