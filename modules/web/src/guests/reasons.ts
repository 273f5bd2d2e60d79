import { coded, codedEach, translated, type Coded } from '../ui/messages';
import { t } from '../ui/words';

const ELIGIBLE = ['placement.eligible', 'placement.eligible-by-count', 'placement.eligible-by-score', 'placement.eligible-less-suitable'];

/** Remarks on a node's replica and impairments follow the verdict. */
const verdict = (message?: Coded): string =>
  message?.code === 'joined' ? verdict((message.args.parts as Coded[])[0]) : (message?.code ?? '');

export const isEligible = (candidate: { text: string }) => ELIGIBLE.includes(verdict(coded(candidate, 'text')));

/** Undefined unless the event is a failover. */
export function failedNode(event: { text: string }): string | undefined {
  const message = coded(event, 'text');
  return message?.code === 'why.recovered' ? (message.args.from as string) : undefined;
}

/** Without the command that starts the guest, for which the page has a button. */
export function nextActions(why: { next: string[] }): string[] {
  const own: Record<string, string | undefined> = {
    'why.idle-until-started': t('HA takes no action until you start the guest'),
    'why.stays-stopped': t('it stays stopped until you start the guest'),
  };
  return codedEach(why, 'next').map(action => own[action.code] ?? translated(action));
}
