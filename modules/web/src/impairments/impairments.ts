// Nodes that are online, but cannot serve their guests.
import type { Fault, ImpairmentOptionList, ImpairmentOptionRow, ImpairmentOverview, NodeEntry } from '../api/answers';
import { t } from '../ui/words';

export type Impairment = Fault;

export type NodeImpairments = NodeEntry;

/** The answer of /cluster/ha/quorate/impairments. */
export type Overview = ImpairmentOverview;

export type Setting = ImpairmentOptionRow;

/** The answer of /cluster/ha/quorate/impairments/options. */
export type Settings = ImpairmentOptionList;

export const isAction = (setting: Setting) => setting.choices.includes('report');

/** For the state of a node, or the stage of an impairment. */
export function stateWord(state: string): string {
  const words: Record<string, string> = {
    healthy: t('not impaired'),
    impaired: t('impaired'),
    recovering: t('recovering'),
    offline: t('offline'),
    unknown: t('unknown'),
    suspected: t('not yet confirmed'),
  };
  return words[state] ?? state;
}

export function choiceWord(choice: string): string {
  const words: Record<string, string> = {
    report: t('Only report'),
    avoid: t('No new guests and no failback'),
    migrate: t('Migrate the guests'),
    relocate: t('Move the guests, with a restart if necessary'),
    0: t('no'),
    1: t('yes'),
  };
  return words[choice] ?? choice;
}
