/* Writes the messages that the end of a row causes: the reactions of `failureOf`, and the report to a saga. */
import type { StoredMessage } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import {
  blocksNoKey,
  defaultGroup,
  failureContractOf,
  idSeries,
  isUuid,
  reactionsTo,
  reportTo,
  type CausedMessage,
  type SagaJob,
  uuidV7,
} from '@litebus/core/internal'
import type { KnownMessages } from '../append/slots.ts'
import { assertWritable, writeBatch } from '../append/write-batch.ts'
import { endingIn, failuresOf, isDeadLetter, type QueueRow } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { sagaNameOf } from '../sagas/saga-name.ts'
import { State } from '../schema/tables.ts'
import { binary, isAmong, literal } from '../sql/literals.ts'
import { text, textOrNull, uuid, type Read } from '../sql/rows.ts'
import { readRows } from '../database/job-rows.ts'

/** The first id of a cause's series that no row of a table has in `column`. `keysOf` gives the values that stand for an id. */
export async function firstFreeId(
  read: Read,
  cause: string,
  { table, column, keysOf }: { table: string; column: string; keysOf: (id: string) => readonly string[] },
): Promise<string> {
  const series = idSeries(cause)
  // The first id is usually free.
  for (const count of [2, 99]) {
    const ids = Array.from({ length: count }, () => String(series.next().value))
    const rows = await read(
      `SELECT ${column} AS taken FROM ${table} WHERE ${isAmong(column, ids.flatMap(keysOf), binary)}`,
    )
    const taken = new Set(rows.map((row) => binary(uuid(row.taken))))
    const free = ids.find((id) => !keysOf(id).some((key) => taken.has(binary(key))))
    if (free !== undefined) return free
  }
  return uuidV7()
}

/** Gives each message an id that the inbox does not have. */
export async function withFreeIds(
  read: Read,
  table: string,
  caused: readonly CausedMessage[],
): Promise<NewMessage[]> {
  const messages: NewMessage[] = []
  for (const { cause, message } of caused)
    messages.push({
      ...message,
      id: await firstFreeId(read, cause, { table, column: 'id', keysOf: (id) => [id] }),
    })
  return messages
}

/** Appends messages in the transaction of a unit. */
export async function appendIn(
  unit: Unit,
  messages: readonly NewMessage[],
  known?: KnownMessages,
): Promise<void> {
  const { packetBytes } = await unit.context.ready()
  assertWritable(messages, packetBytes)
  await writeBatch({ t: unit.t, ...unit.own, packetBytes }, messages, known)
  for (const { group = defaultGroup } of messages) unit.woken.add(group)
}

/** Tells a saga instance that its job has ended. A dead letter that is reported does not block its key. */
export async function reportEnd(unit: Unit, row: QueueRow, job: SagaJob): Promise<void> {
  const { result = '', resultVersion, isCancelled = false } = endingIn(row)
  const end =
    row.isPurged === true || isCancelled
      ? {}
      : isDeadLetter(row)
        ? { failure: failuresOf(row).at(-1) }
        : { result, resultVersion }
  await appendIn(
    unit,
    await withFreeIds(unit.read, unit.t.message, [reportTo(job, await unit.messageOf(row), end)]),
  )
  if (row.state === State.dead) row.state = State.aside
}

/** Appends the reactions to a new dead letter, and sets it aside if it must not block its key. */
export async function announceFailure(unit: Unit, row: QueueRow): Promise<void> {
  const subscribers = await unit.read(`SELECT grp, lineage FROM ${unit.t.subscription}
    WHERE contract = ${literal(failureContractOf(row.contractName))} AND added_at IS NOT NULL ORDER BY added_at`)
  if (subscribers.length === 0 && row.lane === null) return
  const message = await unit.messageOf(row)
  const failed = { message, attempts: row.attempts, failure: failuresOf(row).at(-1) }
  const reactions = reactionsTo(
    failed,
    subscribers.map(({ grp, lineage }) => ({
      contract: '',
      group: text(grp),
      lineage: textOrNull(lineage) ?? undefined,
    })),
  )
  const groups = reactions.map(({ message: { group = defaultGroup } }) => group)
  // The compensation of a saga must not wait behind the failure that causes it.
  if (blocksNoKey(failed) || (groups.length > 0 && groups.includes(await sagaOfKey(unit, message))))
    row.state = State.aside
  await appendIn(unit, await withFreeIds(unit.read, unit.t.message, reactions))
}

/** The saga that has sent a message under the business key of its instance, or else the empty string. */
async function sagaOfKey(
  unit: Unit,
  { orderingKey: key, sagaInstance, causationId, tenantId }: StoredMessage,
): Promise<string> {
  if (key === undefined) return ''
  if (sagaInstance !== undefined) return sagaInstance.key === key ? sagaInstance.saga : ''
  // Earlier versions of the bus record no instance.
  const [cause] = await readRows(unit.read, unit.t, isUuid(causationId ?? '') ? [String(causationId)] : [])
  if (cause === undefined) return ''
  const started = await unit.read(`SELECT 1 FROM ${unit.t.saga}
    WHERE name = ${binary(sagaNameOf({ saga: cause.group, key, tenantId }))} AND id IS NOT NULL AND status <> 'waiting'`)
  return started.length > 0 ? cause.group : ''
}
