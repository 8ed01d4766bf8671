import { definedOptions } from '@litebus/core/internal'
import type { TimerCriteria, Page, PageRequest, ScheduleOverview } from '@litebus/operations'
import { commandLine, planLine } from '../command-line.ts'
import { periodOf } from '../times.ts'
import { partitionColumn } from '../partitions/column.ts'
import { fullPage, printPage, timeOf, type Invocation } from './invocation.ts'
import { lastErrorOf, statusOf } from './message-columns.ts'
import { adviceOn } from './remedies.ts'
import { keyOf, type SelectionOptions } from './selection.ts'

/** Prints the pending timers. */
export async function timers(invocation: Invocation<SelectionOptions & PageRequest>): Promise<void> {
  const { operations, options, terminal, scope } = invocation
  const { contract, tenant, encryptionKey } = options
  const criteria = { contract, tenant, encryptionKey, ...periodOf(options, terminal) }
  const key = keyOf(invocation.argument, options)
  const page = await fullPage(options, (range) =>
    operations.timers({ ...definedOptions<TimerCriteria>({ ...criteria, key }), ...range }),
  )
  const [first] = page.items
  const flags = { contract: first?.contractName, tenant: first?.tenantId ?? '' }
  const cancel = planLine('cancel-timer', first?.key, flags, scope)
  const move = planLine('move-timer', first?.key, { to: '1h', ...flags }, scope)
  printPage(invocation, page, {
    columns: [
      { title: 'due', value: ({ dueAt }) => timeOf(dueAt) },
      { title: 'contract', value: ({ contractName }) => contractName },
      { title: 'key', value: ({ key }) => key },
      { title: 'tenant', value: ({ tenantId = '-' }) => tenantId },
      partitionColumn((row) => row),
      { title: 'repeats', value: ({ recurrence = '-' }) => recurrence },
      { title: 'version', value: ({ contractVersion }) => contractVersion ?? '-' },
    ],
    ifEmpty: Object.values(criteria).some((value) => value !== undefined)
      ? 'No pending timer matches.'
      : key === undefined
        ? 'No timer is pending.'
        : `No pending timer has this key. If it has fired: ${commandLine('find', key, scope)}`,
    hint: `To move one: ${move}\nTo delete one: ${cancel}`,
  })
}

/** Prints all schedules by their next tick, or one page of them by name. */
export async function schedules(invocation: Invocation): Promise<void> {
  const { operations, options, scope } = invocation
  const page = await ((options.limit ?? options.after) === undefined
    ? allSchedules(invocation)
    : operations.scheduleStates(options))
  const run = planLine('run-schedule', page.items[0]?.name, {}, scope)
  const advice = await adviceOn(
    invocation,
    page.items.flatMap(({ last }) => last ?? []),
  )
  printPage(invocation, page, {
    columns: [
      { title: 'name', value: ({ name }) => name },
      { title: 'cron', value: ({ expression }) => expression },
      { title: 'next', value: ({ nextAt }) => timeOf(nextAt) },
      { title: 'last', value: ({ lastAt }) => timeOf(lastAt) },
      {
        title: 'state',
        value: ({ state, isRequested }) => (isRequested ? `${state}, run requested` : state),
      },
      { title: 'last message', value: ({ last }) => last?.message.id ?? '-' },
      {
        title: 'its status',
        value: ({ last }) =>
          last === undefined ? '-' : `${statusOf(last)} ${lastErrorOf(last.message)}`.trimEnd(),
      },
      {
        title: 'last error',
        value: ({ lastError }) =>
          lastError === undefined ? '' : `${timeOf(lastError.at)} ${lastError.text}`,
      },
    ],
    ifEmpty: 'The service has no schedules.',
    hint: `To run one now: ${run}\n${advice}`.trimEnd(),
  })
}

async function allSchedules({ operations }: Invocation): Promise<Page<ScheduleOverview>> {
  const { items } = await fullPage({ limit: Infinity }, ({ after }) =>
    operations.scheduleStates({ limit: 1000, after }),
  )
  return { items: items.toSorted((a, b) => a.nextAt.getTime() - b.nextAt.getTime()) }
}
