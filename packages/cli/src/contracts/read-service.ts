import {
  channelKinds,
  descriptionFormat,
  type ChannelKind,
  type OperationFacts,
  type ServiceFacts,
} from '@litebus/core/internal'
import { DocumentNode, isObject } from './document-node.ts'
import { readDocument } from './read-file.ts'
import { createSchemaReader, type Schema } from './read-schema.ts'

/** A service as the writer or reader of one contract version. */
export interface Party extends OperationFacts {
  readonly service: string
  readonly action: 'send' | 'receive'
  readonly kind: ChannelKind
  /** The stream, or the receiver of a command. */
  readonly address: string | undefined
  readonly contract: string
  readonly version: number
  readonly contentType: string
  /** The same object for the operations of one file that share a message. */
  readonly schema: Schema | undefined
}

/** What one file describes. */
export interface Service extends Omit<ServiceFacts, 'format'> {
  readonly name: string
  readonly parties: readonly Party[]
}

/** @throws UsageError that names the file. */
export function readService(path: string): Promise<Service> {
  return readDocument(path, 'pass a file written from asyncApiOf(bus)', serviceOf)
}

function serviceOf(data: unknown): Service {
  const document = new DocumentNode(data)
  const { value: version } = document.at('asyncapi')
  if (typeof version !== 'string' || !version.startsWith('3.'))
    document.at('asyncapi').refuse('AsyncAPI version 3')
  const facts = document.at('x-litebus')
  if (facts.value === undefined) facts.refuse('the description of a LiteBus service')
  if (facts.at('format').integer() > descriptionFormat)
    facts.refuse(`format ${String(descriptionFormat)}`, 'one that needs a newer @litebus/cli')
  const name = document.at('info').at('title').text()
  const readSchema = createSchemaReader()
  const schemas = new Map<unknown, Schema>()
  const parties = document
    .at('operations')
    .entries()
    .flatMap(([, operation]) => {
      const channel = operation.at('channel').target()
      const kind = channel.at('x-litebus').at('kind').oneOf(channelKinds)
      return operation
        .at('messages')
        .items()
        .map((reference): Party => {
          const message = reference.target()
          const payload = message.optional('payload')
          if (payload !== undefined && !schemas.has(message.value))
            schemas.set(message.value, readSchema(payload))
          return {
            ...factsOf(operation.at('x-litebus')),
            service: name,
            action: operation.at('action').oneOf(['send', 'receive']),
            kind,
            address: kind === 'stream' || kind === 'commands' ? channel.at('address').text() : undefined,
            contract: message.at('name').text(),
            version: message.at('x-litebus').at('version').integer(),
            contentType: message.at('contentType').text(),
            schema: schemas.get(message.value),
          }
        })
    })
  const [ignored, removedGroups] = [facts.at('ignored').texts(), facts.at('removedGroups').texts()]
  return { name, parties, ignored, removedGroups }
}

function factsOf(facts: DocumentNode): Required<OperationFacts> {
  if (!isObject(facts.value)) facts.refuse('an object')
  const versions = (key: string) =>
    facts
      .optional(key)
      ?.items()
      .map((one) => one.integer())
  return {
    group: facts.optional('group')?.text(),
    upcasts: versions('upcasts'),
    ignores: versions('ignores'),
    movedFrom: facts.optional('movedFrom')?.text(),
    hasSource: facts.optional('hasSource')?.oneOf([true, false]),
    isEvent: facts.optional('isEvent')?.oneOf([true, false]),
    maxMessageBytes: facts.optional('maxMessageBytes')?.integer(),
  }
}
