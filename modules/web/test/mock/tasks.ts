// Tasks, their logs, and the cluster log.
import { stateOf, type Answers } from './api';
import { now } from './cluster';

/** By task ID; other tasks log three steps. */
export const logs = stateOf(() => new Map<string, string[]>());

export const taskAnswers: Answers = {
  'GET /cluster/tasks': ({ tasks }) => tasks,
  'GET /cluster/log': () => [
    { uid: 3, time: now() - 900, pri: 6, node: 'node2', tag: 'quorate-api', user: 'ops@pve', msg: 'end task UPID:node2:qmigrate:104: OK' },
    { uid: 2, time: now() - 1300, pri: 3, node: 'node2', tag: 'quorate-ha', user: 'root@pam', msg: 'vm:107 failed to start on node2: its state is error now' },
  ],
  'GET /nodes/\\w+/tasks/([^/]+)/status': ({ tasks }, [upid]) => {
    const found = tasks.find(each => each.upid === upid);
    return { ...found, status: found?.endtime ? 'stopped' : 'running', ...(found?.endtime ? { exitstatus: found.status } : {}) };
  },
  'GET /nodes/\\w+/tasks/([^/]+)/log': (cluster, [upid], { start }) => {
    const found = cluster.tasks.find(each => each.upid === upid);
    const lines = logs(cluster).get(upid) ?? Array.from({ length: 3 }, (_, n) => `step ${n + 1} of 3`);
    const end = found?.endtime ? [found.status === 'OK' ? 'TASK OK' : `TASK ERROR: ${found.status}`] : [];
    return [...lines, ...end].map((t, n) => ({ n: n + 1, t })).slice(Number(start));
  },
  'DELETE /nodes/\\w+/tasks/([^/]+)': ({ tasks }, [upid]) => void Object.assign(tasks.find(each => each.upid === upid) ?? {}, { endtime: now(), status: 'interrupted by signal' }),
  'GET /nodes/(\\w+)/tasks': ({ tasks }, [node], { vmid, typefilter, since = 0, until = Infinity }) =>
    tasks.filter(each => (vmid ? each.id === vmid : each.node === node) && (!typefilter || each.type === typefilter) && each.starttime >= Number(since) && each.starttime <= Number(until)),
};
