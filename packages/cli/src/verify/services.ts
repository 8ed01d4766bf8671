import { Buffer } from 'node:buffer'
import { createBus, type MessageBus } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  type Logger,
  type MessageContract,
  type Transport,
} from '@litebus/core'
import type { ServiceTopology } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { FirstStart } from './first-start.ts'
import { sharedTransport } from './shared-transport.ts'

/** The two ways from the sender to the receiver. */
export type Kind = 'event' | 'command'

/** A test message. */
export interface Sample {
  readonly kind: Kind
  /** Its ordering key, which no other check or kind uses. */
  readonly key: string
  /** Its position in that key, from 1. */
  readonly number: number
  readonly text: string
}

/** A sender and a receiver with storages in memory. Creating them does not connect. */
export class Services {
  readonly transport: Transport
  /** Those of all buses so far. */
  readonly topologies: ServiceTopology[] = []
  /** What the receiver has handled, in order. */
  readonly handled: Sample[] = []
  /** The number of publishes that the broker has confirmed. */
  confirmed = 0
  /** The next delivery of each of these keys is requeued. */
  readonly keysToRequeue: Set<string> = new Set()
  /** The last failure of a publish or subscription, or the first final one. */
  problem: { readonly error: unknown; readonly isFinal: boolean } | undefined
  readonly sender: MessageBus
  receiver: MessageBus
  readonly #name: string
  /** By the name of the service. */
  readonly #starts = new Map<string, FirstStart>()
  readonly #contracts: Readonly<Record<Kind, MessageContract<Sample>>>
  readonly #createReceiver: () => MessageBus

  /** The stream is called `name`, and the services `name-a` and `name-b`. */
  constructor(transport: Transport, name: string, logger: Logger) {
    const event = defineContract<Sample>({ name: 'verify.event', version: 1, stream: name })
    const command = defineContract<Sample>({ name: 'verify.command', version: 1, receiver: `${name}-b` })
    const handlers = [event, command].map((contract) =>
      defineHandler({ contract, handle: (sample) => void this.handled.push(sample) }),
    )
    const shared = sharedTransport(transport, {
      onTopology: (service, topology) => {
        this.topologies.push(topology)
        if (this.#starts.has(service)) return {}
        const start = new FirstStart(topology)
        this.#starts.set(service, start)
        return { apply: () => start.apply() }
      },
      onConfirmed: (count) => void (this.confirmed += count),
      requeues: ({ message }) =>
        [...this.keysToRequeue].some(
          (key) => Buffer.from(message.body).includes(key) && this.keysToRequeue.delete(key),
        ),
      onProblem: (error, isFinal) => {
        if (this.problem?.isFinal !== true) this.problem = { error, isFinal }
      },
    })
    const options = { transport: shared, logger, maxMessageBytes: 0 }
    this.transport = transport
    this.#name = name
    this.#contracts = { event, command }
    this.#createReceiver = () =>
      createBus({ ...options, service: `${name}-b`, storage: memoryStorage(), handlers })
    this.sender = createBus({
      ...options,
      service: `${name}-a`,
      storage: memoryStorage(),
      publishes: [event],
      sends: [command],
    })
    this.receiver = this.#createReceiver()
  }

  /** Begins the first start of a service, unless it has begun, and resolves before that creates anything. */
  async begin(role: 'receiver' | 'sender'): Promise<FirstStart> {
    const start = this.#starts.get(`${this.#name}-${role === 'sender' ? 'a' : 'b'}`)
    if (start === undefined) throw new Error('unreachable: a bus with a service name asks for its topology')
    await start.begin(this[role])
    return start
  }

  /** Stops both, wherever they are in their start. */
  async stop(): Promise<void> {
    for (const start of this.#starts.values()) start.cancel()
    await Promise.allSettled([this.sender.stop(), this.receiver.stop()])
  }

  /** Writes to the sender's outbox. */
  async send(samples: readonly Sample[]): Promise<void> {
    await this.sender.transaction(async () => {
      for (const sample of samples) {
        const method = sample.kind === 'event' ? 'publish' : 'send'
        await this.sender[method](this.#contracts[sample.kind], sample, { orderingKey: sample.key })
      }
    })
  }

  /** Replaces the stopped receiver. The new inbox is empty, so it hides no message that the broker delivers again. */
  async startNewReceiver(): Promise<void> {
    this.receiver = this.#createReceiver()
    await this.receiver.start()
  }

  /** The size limit that the transport states, including headers. */
  maxBytesOf(kind: Kind): number {
    const [topology] = this.topologies
    const route =
      kind === 'event'
        ? topology?.eventRoute(this.#name, this.#contracts.event.name)
        : topology?.commandRoute(`${this.#name}-b`)
    return this.transport.capabilitiesOf(route?.destination ?? '').maxMessageBytes
  }
}
