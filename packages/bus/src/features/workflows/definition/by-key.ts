import type { KeyValue, MessageContract } from '@litebus/core'
import type { KeyRole } from '@litebus/core/adapter'
import { contractFaults, isJob, onCancelRemedy } from '@litebus/core/internal'

/** One business key, or up to 100. A number stands for its decimal text. `undefined` and `null` stand for no key. */
export type BusinessKeys = KeyValue | null | undefined | readonly (KeyValue | null | undefined)[]

/** An entry of `cancelOn` or `signalOn`, from {@link byKey}. */
export interface KeyedEvent {
  /** The contract of the event. */
  readonly contract: MessageContract<unknown>
  /** Returns the keys of the jobs that an event concerns. */
  readonly keysOf: (event: never) => BusinessKeys
}

/** How the messages of one contract get their keys. */
export interface KeyRule extends KeyedEvent {
  readonly role: KeyRole
}

/**
 * Names an event in `cancelOn` or `signalOn` of a workflow. The event reaches the jobs that have one of the keys from `keysOf`.
 * That function must depend only on the payload.
 *
 * @example
 * ```ts
 * import { byKey } from '@litebus/bus'
 * import { defineContract } from '@litebus/core'
 *
 * const userDeleted = defineContract<{ id: number }>({ name: 'user-deleted', version: 1 })
 * const cancelOn = [byKey(userDeleted, ({ id }) => `user:${id}`)]
 * ```
 */
export function byKey<T>(contract: MessageContract<T>, keysOf: (event: T) => BusinessKeys): KeyedEvent {
  return { contract, keysOf }
}

/** The options of a workflow that concern keys. */
export interface KeyOptions {
  readonly keys?: KeyedEvent['keysOf'] | undefined
  readonly cancelOn?: readonly KeyedEvent[] | undefined
  readonly signalOn?: readonly KeyedEvent[] | undefined
}

/** The faults of those options. */
export function keyOptionFaults({ keys, cancelOn, signalOn }: KeyOptions, hasOnCancel: boolean): string[] {
  const faults = [...eventFaults('cancelOn', cancelOn), ...eventFaults('signalOn', signalOn)]
  if (keys !== undefined && typeof keys !== 'function')
    faults.push(`expected handler.keys to be a function, found ${typeof keys}`)
  if (faults.length > 0) return faults
  if (keys === undefined && [...(cancelOn ?? []), ...(signalOn ?? [])].length > 0)
    faults.push(
      'expected keys beside cancelOn or signalOn, found none; return the keys of a job from its payload, as in keys: ({ id }) => `booking:${id}`',
    )
  if (!hasOnCancel && (cancelOn ?? []).length > 0)
    faults.push(`expected onCancel beside cancelOn, found none; ${onCancelRemedy}`)
  return faults
}

function eventFaults(option: string, given: unknown = []): string[] {
  const isEntry = ({ contract, keysOf }: Partial<KeyedEvent>): boolean =>
    typeof keysOf === 'function' && contractFaults(contract).length === 0
  if (!Array.isArray(given) || !given.every((entry) => isEntry(Object(entry) as object)))
    return [`expected handler.${option} to be a list of byKey(contract, (event) => key), found another value`]
  // A second subscription would give each job two rows, and so two results.
  return (given as KeyedEvent[])
    .filter(({ contract }) => isJob(contract))
    .map(
      ({ contract }) =>
        `expected events in ${option}, found the job ${contract.name}; publish an event from defineContract`,
    )
}

/** The rules of a workflow with valid options. Undefined without `keys`. */
export function keyRulesOf(
  contract: MessageContract<unknown>,
  { keys, cancelOn = [], signalOn = [] }: KeyOptions,
): readonly KeyRule[] | undefined {
  return (
    keys && [
      { role: 'job', contract, keysOf: keys },
      ...cancelOn.map((event) => ({ ...event, role: 'cancel' as const })),
      ...signalOn.map((event) => ({ ...event, role: 'signal' as const })),
    ]
  )
}
