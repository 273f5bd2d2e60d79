// Firewall rules as text, and as the values of a form.
import type { FirewallRule } from '../api/answers';
import type { Values } from '../api/edit';
import { translated, type Coded } from '../ui/messages';
import { capital, t } from '../ui/words';

export type Rule = FirewallRule;

export const VERDICTS = ['ACCEPT', 'DROP', 'REJECT'];
export const LOG_LEVELS = ['nolog', 'emerg', 'alert', 'crit', 'err', 'warning', 'notice', 'info', 'debug'];

/** As in the file: "IN SSH(ACCEPT)", "GROUP web". */
const headOf = ({ type, action, macro }: Rule) => `${type.toUpperCase()} ${macro ? `${macro}(${action})` : action}`;

export const nameOf = (rule: Rule) => `${rule.pos} ${headOf(rule)}`;

const OPTIONS = ['iface', 'source', 'dest', 'proto', 'dport', 'sport', 'icmp-type'] as const;

export const lineOf = (rule: Rule) =>
  [headOf(rule), ...OPTIONS.map(name => rule[name] && `-${name} ${rule[name]}`), rule.unparsed, rule.comment && `# ${rule.comment}`]
    .filter(Boolean)
    .join(' ');

/** Each error is listed twice: as English text, and coded. */
export const errorsOf = ({ errors = {} }: Rule) =>
  Object.values(errors).flatMap(error => (typeof error === 'string' ? [] : [capital(translated(error as Coded))]));

export const isIcmp = (protocol: string) => /icmp|^(?:1|58)$/i.test(protocol.trim());

/** Where a rule can go. Each value is the present position of the rule that is to follow it, as for `pos` and `moveto`. */
export const places = (rules: Rule[], moved?: Rule) => [
  ...rules
    .filter(each => each.pos !== moved?.pos)
    .map(each => ({ value: String(each.pos), label: t('Before {n}: {rule}', { n: each.pos, rule: lineOf(each) }) })),
  { value: String(rules.length), label: t('At the end') },
];

/** The `moveto` with which a rule ends up at a position. */
export const placeAt = (rule: Rule, position: number) => (position < rule.pos ? position : position + 1);

export function valuesOf(rule: Partial<Rule>): Values {
  const texts = Object.fromEntries(
    [...OPTIONS, 'type', 'action', 'macro', 'comment'].map(name => [name, String(rule[name as keyof Rule] ?? '')]),
  );
  return { ...texts, log: rule.log === 'nolog' ? '' : (rule.log ?? ''), enable: rule.enable ? '1' : '0' };
}
