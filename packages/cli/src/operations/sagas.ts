import { isUtf8 } from 'node:buffer'
import { definedOptions } from '@litebus/core/internal'
import type {
  MessageSummary,
  PageRequest,
  SagaCriteria,
  SagaSelection,
  SagaSummary,
} from '@litebus/operations'
import { commandLine } from '../command-line.ts'
import { partitionColumn } from '../partitions/column.ts'
import { escaped, json as toJson, plain, table, type Column } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { printPage, timeOf, type Invocation } from './invocation.ts'
import { summaryColumns } from './message-columns.ts'
import { perform, type ActionOptions } from './perform.ts'
import { keyOf } from './selection.ts'

type OnInstance<Options = object> = Invocation<Options & Pick<SagaCriteria, 'saga' | 'tenant'>>

const columns: readonly Column<SagaSummary>[] = [
  { title: 'saga', value: ({ saga }) => saga },
  { title: 'key', value: ({ key }) => key },
  { title: 'tenant', value: ({ tenant = '-' }) => tenant },
  partitionColumn((row) => row),
  { title: 'status', value: ({ status, isStuck = false }) => (isStuck ? `${status}, stuck` : status) },
  { title: 'version', value: ({ version }) => version },
  { title: 'pending jobs', value: ({ pendingJobs }) => pendingJobs },
  { title: 'last step', value: ({ steps }) => `${timeOf(steps.at(-1)?.at)} ${steps.at(-1)?.name ?? ''}` },
]

const messageColumns: readonly Column<MessageSummary>[] = [
  { title: 'message', value: ({ id }) => id },
  ...summaryColumns,
]

/** Prints instances. */
export async function sagas(
  invocation: Invocation<SagaCriteria & PageRequest & { readonly stuck?: boolean }>,
): Promise<void> {
  const { operations, options, argument, scope } = invocation
  const key = keyOf(argument, options)
  const page = await operations.sagas({ ...options, ...(key !== undefined && { key }) })
  const [first] = page.items
  printPage(invocation, page, {
    columns,
    ifEmpty:
      (key ?? options.status ?? options.encryptionKey) === undefined
        ? 'No running instance matches. To list others, add --status.'
        : 'No instance matches.',
    hint: `To see one: ${commandLine('show-saga', first?.key, { saga: first?.saga, tenant: first?.tenant ?? '', ...scope })}`,
  })
}

/** Prints one instance with its steps, timeouts and messages. */
export async function showSaga(invocation: OnInstance<{ readonly state?: boolean }>): Promise<void> {
  const { operations, options, terminal, json, scope } = invocation
  const selection = await instanceOf(invocation)
  const details = await operations.saga(selection)
  if (details === undefined) throw notFound(selection.key)
  const bytes = options.state === true ? await operations.sagaState(selection) : undefined
  const encoding = bytes && (isUtf8(bytes) ? 'utf8' : 'base64')
  const state = bytes && Buffer.from(bytes).toString(encoding)
  if (json) {
    terminal.out(toJson({ ...details, state, encoding }))
    return
  }
  const steps = table(
    details.steps,
    [
      { title: 'time', value: ({ at }) => timeOf(at) },
      { title: 'step', value: ({ name }) => name },
      { title: 'message', value: ({ messageId }) => messageId },
    ],
    terminal,
  )
  terminal.out(`${table([details], columns, terminal)}\n\n${steps}`)
  for (const { name, timer } of details.timeouts)
    terminal.out(
      plain(
        `Timeout ${name}: ${timer === undefined ? 'fired or deleted' : `due at ${timeOf(timer.dueAt)}, timer ${timer.key}`}`,
      ),
    )
  if (state !== undefined) terminal.out(`State: ${escaped(state)}`)
  const { deadLetters, awaits, isStuck = false } = details
  const messages = [...deadLetters, ...awaits]
  if (isStuck) terminal.out('Stuck: a message for it is a dead letter, or job reports will not come.')
  if (messages.length === 0) return
  terminal.out(`\n${table(messages, messageColumns, terminal)}`)
  terminal.err(`For the cause and the remedy: ${commandLine('show', messages[0]?.id, scope)}`)
}

/** Ends a running instance. */
export async function endSaga(
  invocation: OnInstance<ActionOptions & { readonly freeKey?: boolean }>,
): Promise<void> {
  const { freeKey } = invocation.options
  await perform(invocation, { action: 'endSaga', ...(await instanceOf(invocation)), freeKey })
}

/** Saga and tenant are needed only if several instances share the key. */
async function instanceOf({
  operations,
  argument: key = '',
  options: { saga, tenant },
}: OnInstance): Promise<SagaSelection> {
  const [found, other] = (
    await operations.sagas({ ...definedOptions<SagaCriteria>({ key, saga, tenant }), limit: 2 })
  ).items
  if (found === undefined) throw notFound(key)
  if (other === undefined) return { saga: found.saga, key, tenant: found.tenant }
  throw new UsageError(
    `expected one instance with the key ${key}, found several: pass --saga and --tenant, as litebus sagas lists them`,
  )
}

function notFound(key: string): Error {
  return new UsageError(`No saga instance has the key ${key}: litebus sagas lists them`)
}
