/* The names of the fields of a selection, from which the CLI makes its options, and the console its parameters and labels. */
import type { Loose, State } from './criteria.ts'

/** The word for each state in pages and messages. */
export const stateNames: Readonly<Record<State, string>> = {
  awaiting: 'waiting',
  leased: 'running',
  retryScheduled: 'retrying',
  parked: 'dead letter',
  succeeded: 'succeeded',
  cancelled: 'cancelled',
}

/** The fields that hold a text. */
export const textFields = {
  orderingKey: { parameter: 'key', label: 'Ordering key' },
  group: { parameter: 'group', label: 'Group' },
  contract: { parameter: 'contract', label: 'Contract' },
  tenant: { parameter: 'tenant', label: 'Tenant' },
  correlationId: { parameter: 'correlation-id', label: 'Correlation id' },
  causationId: { parameter: 'causation-id', label: 'Caused by' },
  sourceId: { parameter: 'source-id', label: 'Sender’s id' },
  idempotencyKey: { parameter: 'idempotency-key', label: 'Idempotency key' },
  cause: { parameter: 'cause', label: 'Cause' },
  step: { parameter: 'step', label: 'Current step' },
  error: { parameter: 'error', label: 'Error code or text' },
  encryptionKey: { parameter: 'encryption-key', label: 'Encryption key' },
} as const

/** The fields that hold a time. */
export const timeFields = {
  from: { parameter: 'from', label: 'From' },
  before: { parameter: 'before', label: 'Before' },
  handledFrom: { parameter: 'handled-from', label: 'Succeeded from' },
  handledBefore: { parameter: 'handled-before', label: 'Succeeded before' },
} as const

/** The entries of one of those tables. */
export function entriesOf<T extends object>(fields: T): [keyof T, T[keyof T]][] {
  return Object.entries(fields) as [keyof T, T[keyof T]][]
}

type NamedFields = Record<keyof typeof textFields, string> &
  Record<keyof typeof timeFields, Date> & {
    readonly payload: { readonly field: string; readonly equals: string }
  }

/** The texts, times and payload filter of a selection, by their parameters. */
export function parametersOf(
  selection: Loose<Partial<NamedFields>>,
  formatTime: (time: Date) => string,
): Record<string, string | undefined> {
  const { payload } = selection
  return Object.fromEntries([
    ...entriesOf(textFields).map(([name, { parameter }]) => [parameter, selection[name]] as const),
    ...entriesOf(timeFields).map(
      ([name, { parameter }]) => [parameter, selection[name] && formatTime(selection[name])] as const,
    ),
    ['payload', payload && `${payload.field}=${payload.equals}`] as const,
  ])
}

/** A name as commands, options and URLs spell it, such as `run-now` for `runNow`. */
export function dashed(name: string): string {
  return name.replaceAll(/[A-Z]/gu, (letter) => `-${letter.toLowerCase()}`)
}
