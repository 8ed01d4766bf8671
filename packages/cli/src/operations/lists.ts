import { printPage, timeOf, type Invocation } from './invocation.ts'

/** Prints the pending timers. */
export async function timers(invocation: Invocation): Promise<void> {
  const { operations, argument, options } = invocation
  printPage(invocation, await operations.timers({ ...options, key: argument }), {
    columns: [
      { title: 'due', value: ({ dueAt }) => timeOf(dueAt) },
      { title: 'contract', value: ({ contractName }) => contractName },
      { title: 'key', value: ({ key }) => key },
      { title: 'tenant', value: ({ tenantId = '-' }) => tenantId },
    ],
    ifEmpty: argument === undefined ? 'No timer is pending.' : 'No pending timer has this key.',
  })
}

/** Prints the schedules. */
export async function schedules(invocation: Invocation): Promise<void> {
  const page = { items: await invocation.operations.schedules() }
  printPage(invocation, page, {
    columns: [
      { title: 'name', value: ({ name }) => name },
      { title: 'cron', value: ({ expression }) => expression },
      { title: 'next', value: ({ nextAt }) => timeOf(nextAt) },
      { title: 'last', value: ({ lastAt }) => timeOf(lastAt) },
    ],
    ifEmpty: 'The service has no schedules.',
  })
}

/** Prints the actions of operators. */
export async function audit(invocation: Invocation): Promise<void> {
  printPage(invocation, await invocation.operations.audit(invocation.options), {
    columns: [
      { title: 'time', value: ({ at }) => timeOf(at) },
      { title: 'action', value: ({ action }) => action },
      { title: 'id or group', value: ({ redriveId, group }) => redriveId ?? group ?? 'all groups' },
      { title: 'messages', value: ({ count }) => count ?? '-' },
      { title: 'by', value: ({ actor }) => actor },
      { title: 'reason', value: ({ reason }) => reason },
    ],
    ifEmpty: 'The audit log is empty.',
  })
}
