// The live health report, for every page that shows a verdict.
import { live, lookAgain, OVERDUE_MS, type Answer } from '../api/live.svelte';
import { mayOn } from '../api/session.svelte';
import { cluster } from '../frame/clusterState.svelte';
import { ticking } from '../ui/clock';
import { select, type Check, type Finding, type Report, type Selection } from './report';
import type { ClusterStatusRow } from '../api/answers';

export { sentence, sign, signOf, withFindings, type Check, type Finding, type Report, type Selection, type Status } from './report';

const EVERY_SECONDS = 5;

/** Four polls. */
const OLD_MS = 20_000;

/** The online nodes in the last response. */
let members: string | undefined;

/** When a change of them was seen. An older answer describes another cluster. */
let changed = $state(0);

export const membershipChanged = () => changed;

/** The nodes in maintenance mode in the last response. */
let maintained = '';

const VERDICTS = /quorate\/(health|forecast|capacity)/;

export interface Health {
  /** Whether the user may read the report; nothing is requested otherwise. */
  readonly allowed: boolean;
  /** For `Awaited`. Its data may be outdated. */
  readonly answer: Answer<Report>;
  /** Undefined while it loads, after a failed request, without a connection, when it is old, and from a change of membership to the next answer. */
  readonly report: Report | undefined;
  /** Whether there is no report, but one is expected at any moment. */
  readonly pending: boolean;
  /** The number of findings; undefined as the report is. */
  readonly count: number | undefined;
  check(name: string): Check | undefined;
  /** Empty also if there is no report: only the status `ok` of a check means that all is well. */
  findings(selection?: Selection): Finding[];
}

/** Call it while a component initialises. All callers share one request. */
export function health(): Health {
  const allowed = $derived(mayOn('/', 'Sys.Audit'));
  const answer = live<Report>(() => (allowed ? '/cluster/quorate/health' : ''), EVERY_SECONDS);
  const status = live<ClusterStatusRow[]>(() => (allowed ? '/cluster/status' : ''), 3);

  $effect(() => {
    const online = status.data
      ?.filter(row => row.online || row.quorate)
      .map(row => row.name)
      .join();
    if (online !== undefined && online !== members) {
      if (members !== undefined) {
        changed = Date.now();
        lookAgain(VERDICTS);
      }
      members = online;
    }
  });

  $effect(() => {
    const nodes = cluster().maintenance.join();
    if (nodes !== maintained) {
      maintained = nodes;
      lookAgain(VERDICTS);
    }
  });

  const report = $derived(
    cluster().connected && !answer.error && answer.at >= changed && ticking() - answer.at < OLD_MS ? answer.data : undefined,
  );
  return {
    answer,
    get allowed() {
      return allowed;
    },
    get report() {
      return report;
    },
    get pending() {
      return allowed && cluster().connected && !report && !answer.error && ticking() - (answer.waitingSince || Infinity) < OVERDUE_MS;
    },
    get count() {
      return report && report.findings.length + report.hidden;
    },
    check: name => report?.checks.find(check => check.name === name),
    findings: (selection = {}) => (report ? select(report, selection) : []),
  };
}
