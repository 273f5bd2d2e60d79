// Impaired nodes, and the settings for them.
import type { Impairment, Setting } from '../../src/impairments/impairments';
import { stateOf, type Answers } from './api';
import { codedField } from './codedFields';

const setting = (key: string, value: string, recommended: string, description: string, choices: string[] = []): Setting => ({ key, value, fallback: value, recommended, ...codedField('description', `impairment.option.${key}`, description), choices });

export const impairmentState = stateOf(() => ({
  /** By node. */
  faults: new Map<string, Impairment[]>(),
  options: [
    setting('uplink', 'report', 'migrate', "Action when a guest's bridge has lost its uplink", ['report', 'avoid', 'migrate', 'relocate']),
    setting('quarantine', 'report', 'avoid', 'Action when a node keeps failing', ['report', 'avoid']),
    setting('uplink-grace', '10', '10', 'Grace period for a lost uplink, in seconds'),
  ],
}));

export const impairments: Answers = {
  'GET /cluster/ha/quorate/impairments': cluster => ({
    nodes: cluster.nodes.map(({ node, status }) => {
      const faults = impairmentState(cluster).faults.get(node) ?? [];
      return { node, state: status !== 'online' ? 'offline' : faults.length ? 'impaired' : 'healthy', impairments: faults, notes: [] };
    }),
  }),
  'GET /cluster/ha/quorate/impairments/options': cluster => ({ options: impairmentState(cluster).options, problems: [], notes: [], digest: 'ha-digest' }),
  'PUT /cluster/ha/quorate/impairments/options': (cluster, _, wanted) => impairmentState(cluster).options.forEach(option => (option.value = wanted[option.key] ?? option.value)),
  'POST /cluster/ha/quorate/impairments/release/([^/]+)': (cluster, [node]) => void impairmentState(cluster).faults.delete(node),
};
