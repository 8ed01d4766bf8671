import { ArgumentError, jsonSerializer } from '@litebus/core'
import { optionFaults } from '@litebus/core/adapter'
import { descriptionFormat, type ChannelKind, type ServiceFacts } from '@litebus/core/internal'
import { internalsOf } from '@litebus/processing/internal'
import type { LiteBus } from '../bus-types.ts'
import type { BusPlan } from '../plan/plan.ts'
import { jsonSchemaOf } from './json-schema.ts'
import { operationsOf, type Operation } from './operations.ts'

/** Identifies this copy of the package; see `BusInternals.planFor`. */
export const thisCopy: symbol = Symbol('litebus.bus')

/** Options of {@link asyncApiOf}. */
export interface AsyncApiOptions {
  /** The name of the service, for a bus that has no option `service`. */
  readonly service?: string
  /** The `info.version` of the document. @defaultValue '1.0.0' */
  readonly version?: string
}

/** An AsyncAPI 3.0 document, as JSON data. */
export interface AsyncApiDocument {
  /** Version of the specification. */
  readonly asyncapi: string
  /** The title is the name of the service. */
  readonly info: { readonly title: string; readonly version: string }
  /** Streams and queues, with their messages. */
  readonly channels: Readonly<Record<string, object>>
  /** What the service sends and receives. */
  readonly operations: Readonly<Record<string, object>>
  /** What `litebus contracts` needs besides the standard fields. */
  readonly [extension: `x-${string}`]: unknown
}

const descriptions: Readonly<Record<ChannelKind, string>> = {
  stream: 'A stream of events.',
  commands: 'The commands for one service.',
  routed: 'Messages whose destination is chosen when they are published.',
  local: 'The inbox of this service.',
  results: 'The stored results of jobs.',
  sagas: 'The stored states of sagas.',
}

/**
 * Describes what a bus sends and handles, for `litebus contracts` and other AsyncAPI tools. It does not connect, and the
 * order of handlers and contracts does not affect the result.
 *
 * @throws ArgumentError if neither the bus nor the options name the service.
 */
export function asyncApiOf<TTransaction>(
  bus: LiteBus<TTransaction>,
  options: AsyncApiOptions = {},
): AsyncApiDocument {
  const plan = internalsOf<unknown, BusPlan<unknown>>(bus)?.planFor?.(thisCopy)
  if (plan === undefined)
    throw new ArgumentError(
      'expected a bus from createBus of this copy of @litebus/bus, found another value; in NestJS, use asyncApiOfApp',
    )
  const faults = optionFaults('', options, { shape: { service: 'text?', version: 'text?' } })
  if (faults.length > 0) throw new ArgumentError(`asyncApiOf: ${faults.join('; ')}`)
  const title = plan.options.service ?? options.service
  if (title === undefined)
    throw new ArgumentError(
      "expected the name of the service, found none; call asyncApiOf(bus, { service: 'billing' })",
    )
  const document = {
    asyncapi: '3.0.0',
    info: { title, version: options.version ?? '1.0.0' },
    ...describe(operationsOf(plan)),
    // This member comes last, so that a truncated YAML copy lacks it and is refused.
    'x-litebus': factsOf(plan),
  }
  // Drops the undefined members.
  return JSON.parse(JSON.stringify(document)) as AsyncApiDocument
}

function factsOf({ groups, options }: BusPlan<unknown>): ServiceFacts {
  const ignored = groups.flatMap(({ ignoreEntries }) =>
    ignoreEntries.map((one) => (typeof one === 'string' ? one : one.name)),
  )
  const removed = Object.entries(options.groups).filter(([, group]) => group.removed === true)
  return {
    format: descriptionFormat,
    ignored: [...new Set(ignored)].sort(),
    removedGroups: removed.map(([label, { storedAs = label }]) => storedAs).sort(),
  }
}

function describe(given: readonly Operation[]): Pick<AsyncApiDocument, 'channels' | 'operations'> {
  const channels: Record<string, Record<string, unknown> & { messages: Record<string, unknown> }> = {}
  const operations: Record<string, object> = {}
  for (const operation of given.toSorted((a, b) => (operationId(a) < operationId(b) ? -1 : 1))) {
    const { action, kind, address, contract, ...facts } = operation
    const { name, version, schema, serializer = jsonSerializer } = contract
    const channel = idOf(kind, address)
    const { messages } = (channels[channel] ??= {
      address: address ?? null,
      description: descriptions[kind],
      'x-litebus': { kind },
      messages: {},
    })
    const payload = schema && jsonSchemaOf(schema, serializer !== jsonSerializer)
    const message = { name, contentType: serializer.contentType, 'x-litebus': { version }, payload }
    const pointerTo = (id: string): string => `#/channels/${channel}/messages/${id}`
    /** References within a schema start at its root, and those of AsyncAPI at the root of the document. */
    const textAt = (id: string): string =>
      JSON.stringify(message).replaceAll(/(?<=[{,]"\$ref":")#/gu, `${pointerTo(id)}/payload`)
    // Handler groups can have different schemas for one version.
    const shared = idOf(name, `v${String(version)}`)
    const id =
      shared in messages && JSON.stringify(messages[shared]) !== textAt(shared)
        ? operationId(operation)
        : shared
    messages[id] = JSON.parse(textAt(id))
    operations[operationId(operation)] = {
      action,
      channel: { $ref: `#/channels/${channel}` },
      messages: [{ $ref: pointerTo(id) }],
      'x-litebus': facts,
    }
  }
  return { channels, operations }
}

function operationId({ action, kind, contract, group }: Operation): string {
  return idOf(action, kind, contract.name, `v${String(contract.version)}`, group)
}

/** An id that needs no escapes in a JSON pointer or URL. */
function idOf(...parts: readonly (string | undefined)[]): string {
  return parts
    .filter((part) => part !== undefined)
    .join('.')
    .replaceAll(/[^A-Za-z\d.-]/gu, (character) => `_${character.charCodeAt(0).toString(16)}`)
}
