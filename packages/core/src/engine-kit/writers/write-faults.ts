import type { HandlerIdentity } from '../../api/handlers/handler-context.ts'
import type { WriteOptions } from '../../ports/writers.ts'
import type { Visibility } from '../../api/messages/new-message.ts'
import type { TraceContext } from '../../api/messages/trace-context.ts'
import { InboxIngressError } from '../../api/errors/errors.ts'
import { priorities } from '../../api/messages/priority.ts'
import { isStorableText } from '../../api/messages/storable.ts'
import { checkHeaderBounds } from '../../transport-kit/wire/header-bounds.ts'
import { isReservedHeader } from '../../transport-kit/wire/header-names.ts'
import { wiringOf } from '../../util/options/wiring.ts'

const maxKeyLength = 512
const modes: ReadonlySet<string> = new Set(['returnExisting', 'strict'])
const maxDelayMs = 10 * 365 * 24 * 3600 * 1000

/** Lists every fault in the options of one write, without quoting values: keys and headers can be personal data. */
export function writeFaults(options: WriteOptions): readonly string[] {
  const faults = [
    textFault('tenantId', options.tenantId),
    textFault('orderingKey', options.orderingKey),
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
      faults.push(`expected idempotency.mode to be 'returnExisting' or 'strict', found ${mode}`)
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

/** Whether a value is an object with named fields; an array or a `Map` would otherwise pass as an empty one. */
function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Map)
}

function textFault(name: string, value: string | undefined): string | undefined {
  if (value === undefined) return undefined
  if (typeof value !== 'string') return `expected ${name} to be text, found ${typeof value}`
  if (value.length > maxKeyLength || (value === '' && name !== 'tenantId')) {
    return `expected ${name} of 1 to ${String(maxKeyLength)} characters, found ${String(value.length)}`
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
    const valid = visibility.at instanceof Date && !Number.isNaN(visibility.at.getTime())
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
