/* Checks the options of a write: their names, their values, and uses that are valid but rarely meant. */
import {
  OptionsError,
  InboxIngressError,
  type BatchOptions,
  type WriteItem,
  type WriteOptions,
  type Visibility,
  type TraceContext,
  type LogFields,
  type Logger,
} from '@litebus/core'
import type { HandlerIdentity } from '@litebus/core/adapter'
import {
  unknownName,
  wiringKey,
  wiringOf,
  priorities,
  isStorableText,
  storeLimits,
  checkHeaderBounds,
  isReservedHeader,
  isValidDate,
  type WiredWriteOptions,
} from '@litebus/core/internal'

/** The names of a set of options; the compiler checks that none is missing. */
type Names<T> = Readonly<Record<keyof Required<T>, true>>

const itemMembers: Readonly<Record<string, true>> = {
  contract: true,
  message: true,
  options: true,
} satisfies Names<WriteItem>

/** Options of a batch write. */
export const batchNames: Names<BatchOptions<unknown>> = { transaction: true }

/** Options of one item of a batch write. */
const itemOptionNames: Names<WiredWriteOptions> = {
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
  limitKey: true,
  topic: true,
  correlationId: true,
  causationId: true,
  trace: true,
  headers: true,
}

/** Options of a write of one message. */
export const writeNames: Names<WriteOptions & BatchOptions<unknown>> = { ...itemOptionNames, ...batchNames }

/**
 * The write options that may be set to `undefined` explicitly. Any other option is rejected with that value. These
 * are allowed because they are often copied from a request or a handler context, where they may be absent.
 */
const mayBeUndefined: ReadonlySet<string> = new Set<keyof WriteOptions>([
  'tenantId',
  'orderingKey',
  'priority',
  'limitKey',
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
function assertObject(axis: string, value: unknown, expected: string): void {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return
  const found = value === null ? 'null' : Array.isArray(value) ? 'a list' : typeof value
  throw new OptionsError(axis, [`expected ${expected}, found ${found}`])
}

/**
 * Throws if the batch or the option names of an item are invalid, or if an item has an option beside `message` instead of inside `options`. Without
 * this check, such an option would be ignored silently, even if it is `transaction`.
 *
 * @throws OptionsError naming the first fault.
 */
export function assertBatchShape(axis: string, items: readonly WriteItem[]): void {
  const isList: boolean = Array.isArray(items)
  if (!isList) throw new OptionsError(axis, ['expected a list of messages'])
  for (const item of items) assertItemShape(axis, item)
}

function assertItemShape(axis: string, item: WriteItem): void {
  assertObject(axis, item, 'messages of a batch as { contract, message, options }')
  assertContract(axis, item.contract)
  for (const name in item) {
    if (itemMembers[name] === true) continue
    throw new OptionsError(axis, [
      name === 'transaction'
        ? 'expected transaction in the options of the whole batch, found it in one of its messages'
        : `expected ${name} in the options of its message, as { contract, message, options: { ${name} } }`,
    ])
  }
  if (item.options !== undefined) refuseMisspelt(axis, item.options, itemOptionNames)
}

/** @throws OptionsError if the value is not an object. The registry of the writer checks the rest. */
export function assertContract(axis: string, contract: unknown): void {
  assertObject(axis, contract, 'a contract of defineContract')
}

/**
 * Rejects unknown options. Also rejects the value `undefined` for options that decide where or how a message is
 * written. With an undefined transaction, the write would commit on its own and survive a rollback of the caller's
 * work.
 *
 * @throws OptionsError naming every fault.
 */
export function refuseMisspelt(axis: string, options: object, names: Readonly<Record<string, true>>): void {
  assertObject(axis, options, 'an object of write options')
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

const maxKeyLength = 512
const modes: ReadonlySet<string> = new Set(['returnExisting', 'keepFirst', 'strict'])
const maxDelayMs = 10 * 365 * 24 * 3600 * 1000

/** Lists every fault in the options of one write, without quoting values: keys and headers can be personal data. */
export function writeFaults(options: WriteOptions): readonly string[] {
  const faults = [
    textFault('tenantId', options.tenantId),
    textFault('orderingKey', options.orderingKey),
    textFault('limitKey', options.limitKey),
    textFault('topic', options.topic),
    textFault('correlationId', options.correlationId),
    textFault('causationId', options.causationId),
    textFault('sourceId', options.sourceId),
    textFault('sagaRequests', wiringOf(options).sagaRequests),
    textFault('sendKey', options.sendKey),
  ].filter((fault) => fault !== undefined)
  const { idempotency, body, visibility, headers, trace, from, sendKey, priority } = options
  if (priority !== undefined && !priorities.includes(priority)) {
    const found = typeof priority === 'string' ? `'${priority.slice(0, 20)}'` : typeof priority
    faults.push(`expected priority to be 'high', 'normal' or 'low', found ${found}`)
  }
  if (idempotency !== undefined) {
    const { key, mode } = idempotency
    const fault =
      typeof key === 'string' ? textFault('idempotency.key', key) : 'expected idempotency.key to be text'
    if (fault !== undefined) faults.push(fault)
    if (mode !== undefined && !modes.has(mode)) {
      faults.push(`expected idempotency.mode to be 'returnExisting', 'keepFirst' or 'strict', found ${mode}`)
    }
  }
  if (body !== undefined && !ArrayBuffer.isView(body)) {
    faults.push(`expected body to be a Uint8Array, found ${typeof body}`)
  }
  if (from !== undefined && !isHandlerIdentity(from)) {
    faults.push('expected from to be the context of the handler that sends')
  }
  if (sendKey !== undefined && from === undefined) {
    faults.push('expected from beside sendKey, found none; outside of handlers use messageId or idempotency')
  }
  if (visibility !== undefined) faults.push(...visibilityFaults(visibility))
  if (headers !== undefined) faults.push(...headerFaults(headers))
  if (trace !== undefined) faults.push(...traceFaults(trace))
  return faults
}

/**
 * Whether a value is an object with named fields. Arrays and `Map`s are excluded, because they would be mistaken for
 * an object without fields.
 */
function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Map)
}

function textFault(name: string, value: string | undefined): string | undefined {
  if (value === undefined) return undefined
  if (typeof value !== 'string') return `expected ${name} to be text, found ${typeof value}`
  if (value.length > maxKeyLength || (value === '' && name !== 'tenantId')) {
    // A store refuses a long tenant earlier, so the error names the store's limit.
    const limit = name === 'tenantId' ? storeLimits.tenantLength : maxKeyLength
    return `expected ${name} of 1 to ${String(limit)} characters, found ${String(value.length)}`
  }
  return isStorableText(value) ? undefined : `expected ${name} without NUL and lone surrogates`
}

function isHandlerIdentity(from: unknown): boolean {
  const { messageId, handler, sent } = (from ?? {}) as Partial<HandlerIdentity>
  return typeof messageId === 'string' && typeof handler === 'string' && sent instanceof Map
}

function visibilityFaults(visibility: Visibility): readonly string[] {
  if (!isRecord(visibility) || 'at' in visibility === 'afterMs' in visibility) {
    return ['expected visibility with either at or afterMs']
  }
  if ('at' in visibility) {
    const valid = isValidDate(visibility.at)
    return valid ? [] : ['expected at (visibility.at) to be a valid Date']
  }
  const valid = visibility.afterMs >= 0 && visibility.afterMs <= maxDelayMs
  return valid
    ? []
    : [`expected afterMs (visibility.afterMs) from 0 to ten years, found ${String(visibility.afterMs)}`]
}

function headerFaults(headers: Readonly<Record<string, string>>): readonly string[] {
  if (!isRecord(headers)) return ['expected headers to be an object of texts by name']
  const faults: string[] = []
  for (const [name, value] of Object.entries(headers)) {
    if (name === '' || !isStorableText(name))
      faults.push('expected header names that are not empty, without NUL')
    else if (isReservedHeader(name)) faults.push(`expected no reserved header, found ${name}`)
    else if (typeof value !== 'string' || !isStorableText(value)) {
      faults.push(`expected header ${name} to be text without NUL and lone surrogates`)
    }
  }
  try {
    checkHeaderBounds(headers)
  } catch (error) {
    if (!(error instanceof InboxIngressError)) throw error
    faults.push(error.message)
  }
  return faults
}

function traceFaults(trace: TraceContext): readonly string[] {
  if (!isRecord(trace)) return ['expected trace of W3C headers']
  const values: readonly unknown[] = [trace.traceparent, trace.tracestate ?? '', trace.baggage ?? '']
  const valid = values.every(
    (value) => typeof value === 'string' && value.length <= 8192 && isStorableText(value),
  )
  return valid && trace.traceparent !== ''
    ? []
    : ['expected trace of W3C headers, at most 8192 characters each']
}

/** Logs a warning about a contract, unless the same text was logged for it before. */
export type WarnOnce = (contract: WriteItem['contract'], text: string, fields?: LogFields) => void

/**
 * The most warnings that one writer logs. A writer remembers each warning with its contract name, in order to log it
 * only once. In an ingress, the publishers choose the contract names, so that set could otherwise grow without bound.
 */
const maxWarnings = 1000

/** Creates the warnings of one writer. */
export function createWarnOnce(logger: Logger): WarnOnce {
  const logged = new Set<string>()
  return ({ name, version }, text, fields) => {
    const key = `${name} ${text}`
    if (logged.has(key) || logged.size >= maxWarnings) return
    logged.add(key)
    logger.warn(text, { contractName: name, contractVersion: version, ...fields })
  }
}

const longDelayMs = 60_000

/** Warns of valid write options that rarely do what the caller means. */
export function warnOfOptions({ contract, options = {} }: WriteItem, warn: WarnOnce): void {
  const { orderingKey, visibility, tenantId, from } = options
  if ('tenantId' in options && (tenantId ?? from) === undefined)
    warn(
      contract,
      'tenantId is undefined, so the message has no tenant: if that is intended, omit the option',
    )
  if ('orderingKey' in options && (orderingKey ?? from) === undefined)
    warn(
      contract,
      'orderingKey is undefined, so the message is not ordered: if that is intended, omit the option',
    )
  if (orderingKey === undefined || visibility === undefined) return
  const delayMs = 'at' in visibility ? visibility.at.getTime() - Date.now() : visibility.afterMs
  if (delayMs <= longDelayMs) return
  warn(
    contract,
    'a delayed message blocks the later messages of its ordering key until it is due: use a timer (schedule), or send it without orderingKey',
    { delayMs },
  )
}

/**
 * Warns that a handler's follow-up was not stored, because an earlier run of the handler has sent an equal payload.
 * Without a `sendKey` or an explicit id, LiteBus takes such a follow-up for a repeat.
 *
 * That is correct if the handler has started over. But a handler may save its own progress, such as a row number, and
 * continue from there in a retry. An equal payload may then be a new message, which is lost. LiteBus cannot tell the
 * two cases apart.
 */
export function warnOfRepeat({ contract, options = {} }: Omit<WriteItem, 'message'>, warn: WarnOnce): void {
  const { from, sendKey, messageId, idempotency } = options
  if (from === undefined || (sendKey ?? messageId ?? idempotency) !== undefined) return
  warn(
    contract,
    `a follow-up was not sent, because an earlier run of the handler ${from.handler} sent an equal one: that is correct if the handler starts over, but one that resumes at a checkpoint must pass a sendKey, such as the row number, or send each row in its own step of a workflow`,
    { messageId: from.messageId },
  )
}
