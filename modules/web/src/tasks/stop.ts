import { lookAgain } from '../api/live.svelte';
import { call, current, mayOn } from '../api/session.svelte';
import { confirm } from '../frame/dialogs.svelte';
import { t } from '../ui/words';
import { pathOf, title, type Task } from './tasks';

export const mayStop = (task: Task) => task.user === current()?.user || mayOn(`/nodes/${task.node}`, 'Sys.Modify');

/** Stops a task once the user has confirmed it. @param guest the guest's name, where it is known */
export const askToStop = (task: Task, guest?: string) =>
  confirm({
    title: t('Stop the task “{task}”', { task: title(task, guest) }),
    text: t('The task is interrupted on {node} and cannot be resumed. Steps that it has completed may remain.', { node: task.node }),
    action: t('Stop task'),
    run: async () => {
      await call('DELETE', pathOf(task.upid));
      lookAgain(/tasks/);
    },
  });
