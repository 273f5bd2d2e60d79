// Nodes that are online, but cannot serve their guests.
import { t } from '../ui/words';

export interface Impairment {
  kind: string;
  name: string;
  stage: string;
  /** A phrase whose subject is the node. */
  text: string;
  effect: string;
  guests: { sid: string; outcome: string; remedy: string }[];
}

export interface NodeImpairments {
  node: string;
  state: string;
  impairments: Impairment[];
  notes: string[];
}

/** The answer of /cluster/ha/quorate/impairments. */
export interface Overview {
  nodes: NodeImpairments[];
}

export interface Setting {
  key: string;
  value: string;
  fallback: string;
  recommended: string;
  choices: string[];
  description: string;
}

/** The answer of /cluster/ha/quorate/impairments/options. */
export interface Settings {
  options: Setting[];
  problems: string[];
  notes: string[];
  digest: string;
}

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
