import type { DeadLetterCause } from '@litebus/core/adapter'
import { defaultGroup, failureMatches, keyIdOf, keyIdsOf, type RowSelection } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import { outcomeOfRow } from './outcomes.ts'
import { currentStepOf, isCancelledByOperator, stateOf, tenantOf, type Row } from './row.ts'

/** The selected rows, by sequence. */
export function selectRows(state: AxisState, selection: RowSelection, now: number): Row[] {
  const { ids } = selection
  const rows =
    ids === undefined ? [...state.byId.values()] : [...new Set(ids)].flatMap((id) => state.byId.get(id) ?? [])
  return rows.filter((row) => matches(row, selection, now)).sort((a, b) => a.sequence - b.sequence)
}

/** The cause of a dead letter. */
export function causeOf({ message: { contractName, group = defaultGroup }, failures }: Row): DeadLetterCause {
  const { category = 'UNKNOWN', code = 'UNKNOWN' } = failures.at(-1) ?? {}
  return { contractName, group, category, code }
}

/** Equal for equal causes. */
export function keyOf({ contractName, group, category, code }: DeadLetterCause): string {
  return JSON.stringify([contractName, group, category, code])
}

/** The encryption keys of a row. Until it has succeeded, that includes those of its steps, signals and accepted payload. */
export function keysNeededBy({ message, place, steps, signals, workflow }: Row): (string | undefined)[] {
  const stored =
    place === 'done'
      ? []
      : [
          ...(steps?.values() ?? []),
          ...(signals?.values() ?? []),
          ...(workflow?.accepted ? [workflow.accepted] : []),
        ]
  return [...keyIdsOf(message), ...stored.map(({ value = '' }) => keyIdOf(value))]
}

const among = (wanted: readonly string[] | undefined, value: string | undefined): boolean =>
  wanted?.some((one) => one === value) ?? true

const within = (time: number, from?: Date, before?: Date): boolean =>
  (from === undefined || time >= from.getTime()) && (before === undefined || time < before.getTime())

function matches(row: Row, selection: RowSelection, now: number): boolean {
  const { message, place, createdAt, endedAt = createdAt } = row
  const { failureCode, encryptionKey } = selection
  const failure = place === 'dead' ? row.failures.at(-1) : undefined
  return (
    among(selection.states, stateOf(row, now)) &&
    among(selection.sourceIds, message.sourceId ?? message.id) &&
    among(selection.contracts, message.contractName) &&
    among(selection.tenants, tenantOf(row)) &&
    among(selection.groups, message.group ?? defaultGroup) &&
    among(selection.orderingKeys, message.orderingKey) &&
    among(selection.idempotencyKeys, message.idempotencyKey) &&
    (selection.correlationId ?? message.correlationId) === message.correlationId &&
    (selection.causationId ?? message.causationId) === message.causationId &&
    (selection.parked === undefined ||
      place !== 'dead' ||
      isCancelledByOperator(row) === (selection.parked === 'cancelled')) &&
    within(
      place === 'queue' ? createdAt : Math.max(createdAt, endedAt),
      undefined,
      selection.unchangedSince,
    ) &&
    (selection.step === undefined || currentStepOf(row)?.name === selection.step) &&
    (selection.outcome === undefined || outcomeOfRow(row, now) === selection.outcome) &&
    (failureCode === undefined || failure?.code === failureCode) &&
    (selection.causes?.some((cause) => keyOf(cause) === keyOf(causeOf(row))) ?? true) &&
    (selection.errors?.some((part) => failureMatches(failure, part)) ?? true) &&
    within(place === 'dead' ? endedAt : createdAt, selection.from, selection.before) &&
    within(place === 'done' ? endedAt : NaN, selection.handledFrom, selection.handledBefore) &&
    within(createdAt, selection.createdFrom, selection.createdBefore) &&
    (encryptionKey === undefined || keysNeededBy(row).includes(encryptionKey))
  )
}
