// The server's health report: its shape, and selections from it. The console adds no verdict of its own.
import type { HealthAnswer, HealthCheckRow, HealthFinding } from '../api/answers';
import { label, type Guest, type Sign } from '../guests/guests';
import type { Shape } from '../ui/shapes';
import { capital, t } from '../ui/words';

export type Report = HealthAnswer;
export type Check = HealthCheckRow;
export type Finding = HealthFinding;

/** `unknown` = it could not be checked, or not on every node. */
export type Status = Report['status'];

/** A finding must match all that is given. */
export interface Selection {
  check?: string | string[];
  node?: string;
  storage?: string;
  vmid?: string | number;
  job?: string;
}

function matches(finding: Finding, { check, node, storage, vmid, job }: Selection): boolean {
  const is = (wanted: string | number | undefined, value: string | undefined) => wanted === undefined || String(wanted) === value;
  const affected = finding.guests?.some(guest => String(guest.vmid) === String(vmid));
  return (
    (!check || [check].flat().includes(finding.check)) &&
    is(node, finding.node) &&
    is(storage, finding.storage) &&
    (affected || is(vmid, finding.vmid)) &&
    is(job, finding['job-id'])
  );
}

/** The matching causes, and the matching effects of other causes. */
export const select = (report: Report, selection: Selection): Finding[] =>
  report.findings.flatMap(cause =>
    matches(cause, selection) ? [cause] : (cause.explains ?? []).filter(effect => matches(effect, selection)),
  );

/** A title or summary of the server as a sentence. One that begins with an identifier, such as vm:100, keeps its case. */
export const sentence = (text: string) => text.replace(/^[\p{Ll}’]+\s/u, capital);

/** Replaces "VM 100" by the guest's name, and an HA resource's ID where it is the subject; commands keep it. After a French article, the noun stays. */
export const named = (text: string, guests: Guest[]) =>
  text.replace(
    /(?:(?<=^|, )(?:vm|ct):|(?<=\b(?:[Ll][ae]|du|au) (?:VM|CT) )|(?<!\b(?:[Ll][ae]|du|au) )\b(?:VM|CT) )(\d+)/g,
    (sid, vmid: string) => {
      const guest = guests.find(one => String(one.vmid) === vmid);
      return guest ? label(guest) : sid;
    },
  );

export function sign(status: Status): { shape: Shape; tone: string; word: string } {
  switch (status) {
    case 'ok':
      return { shape: 'ok', tone: 'ok', word: t('OK') };
    case 'warning':
      return { shape: 'warn', tone: 'warn', word: t('Warning') };
    case 'critical':
      return { shape: 'warn', tone: 'bad', word: t('Critical') };
    case 'untested':
      return { shape: 'none', tone: 'off', word: t('Not tested') };
    default:
      return { shape: 'unknown', tone: 'warn', word: t('Could not be checked') };
  }
}

/** An object is not green while there is a finding about it. */
export function withFindings<Own extends Sign>(own: Own, findings: Finding[]): Own {
  if (own.tone !== 'ok' || !findings.length) {
    return own;
  }
  return { ...own, ...sign(findings.some(({ status }) => status === 'critical') ? 'critical' : 'warning'), word: t('needs attention') };
}

/** A check that found nothing is green only if it has verified everything. */
export function signOf(check: Check): ReturnType<typeof sign> {
  if (check.status === 'ok' && check.unused) {
    return { shape: 'none', tone: 'off', word: t('Not in use') };
  }
  return check.status === 'ok' && check.partial ? { shape: 'partial', tone: 'off', word: t('Partly protected') } : sign(check.status);
}

/** A longer list of findings is folded. */
export const FINDINGS_SHOWN = 3;
