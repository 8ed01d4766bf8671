import { unknownName } from '../../util/options/likely-name.ts'
import { wiringKey } from '../../util/options/wiring.ts'
import { OptionsError } from '../../api/errors/errors.ts'
import type { BatchOptions, WriteItem, WriteOptions } from '../../ports/writers.ts'

/** The names of a set of options; the compiler checks that none is missing. */
type Names<T> = Readonly<Record<keyof Required<T>, true>>

const slotParts: Readonly<Record<string, true>> = {
  contract: true,
  message: true,
  options: true,
} satisfies Names<WriteItem>

/** Options of a batch write. */
export const batchNames: Names<BatchOptions<unknown>> = { transaction: true }

/** Options of one slot of a batch write. */
export const slotNames: Names<WriteOptions> = {
  messageId: true,
  idempotency: true,
  visibility: true,
  body: true,
  bodyIsValidated: true,
  keepsFirstBody: true,
  from: true,
  sendKey: true,
  sourceId: true,
  replayId: true,
  tenantId: true,
  orderingKey: true,
  priority: true,
  topic: true,
  correlationId: true,
  causationId: true,
  trace: true,
  headers: true,
}

/** Options of a write of one message. */
export const writeNames: Names<WriteOptions & BatchOptions<unknown>> = { ...slotNames, ...batchNames }

/** Metadata that is often copied from a request or a handler context, where it may be absent. */
const mayBeUndefined: ReadonlySet<string> = new Set<keyof WriteOptions>([
  'tenantId',
  'orderingKey',
  'priority',
  'correlationId',
  'causationId',
  'trace',
  'headers',
])

/**
 * Rejects a value that is not an object with named fields.
 *
 * @throws OptionsError saying what was expected.
 */
function refuseOthers(axis: string, value: unknown, expected: string): void {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return
  const found = value === null ? 'null' : Array.isArray(value) ? 'a list' : typeof value
  throw new OptionsError(axis, [`expected ${expected}, found ${found}`])
}

/**
 * Rejects an invalid batch, and options placed directly on a batch item: they would be ignored, even a transaction.
 *
 * @throws OptionsError naming the first fault.
 */
export function refuseMisshapen(axis: string, slots: readonly WriteItem[]): void {
  const isList: boolean = Array.isArray(slots)
  if (!isList) throw new OptionsError(axis, ['expected a list of messages'])
  for (const slot of slots) refuseMisshapenSlot(axis, slot)
}

function refuseMisshapenSlot(axis: string, slot: WriteItem): void {
  refuseOthers(axis, slot, 'messages of a batch as { contract, message, options }')
  refuseOthers(axis, slot.contract, 'a contract of defineContract')
  for (const name in slot) {
    if (slotParts[name] === true) continue
    throw new OptionsError(axis, [
      name === 'transaction'
        ? 'expected transaction in the options of the whole batch, found it in one of its messages'
        : `expected ${name} in the options of its message, as { contract, message, options: { ${name} } }`,
    ])
  }
}

/**
 * Rejects unknown options, and `undefined` for an option that decides where or how a message is written. With an
 * undefined transaction, the write would commit on its own and survive a rollback of the caller's work.
 *
 * @throws OptionsError naming every fault.
 */
export function refuseMisspelt(axis: string, options: object, names: Readonly<Record<string, true>>): void {
  refuseOthers(axis, options, 'an object of write options')
  const faults: string[] = []
  // Avoids allocating an array of option names: this runs for each message of a batch, and faults are rare.
  for (const name in options) {
    const value = (options as Readonly<Record<string, unknown>>)[name]
    if ((names[name] === true && value !== undefined) || name === wiringKey || !Object.hasOwn(options, name))
      continue
    if (names[name] !== true) {
      faults.push(unknownName('write option ', name, Object.keys(names)))
    } else if (!mayBeUndefined.has(name)) {
      const remedy =
        name === 'transaction'
          ? 'pass the open transaction, or omit the option if the write may commit on its own'
          : 'leave it out where there is none'
      faults.push(`expected ${name} to have a value, found undefined; ${remedy}`)
    }
  }
  if (faults.length > 0) throw new OptionsError(axis, faults)
}
