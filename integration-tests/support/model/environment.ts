/* What the handlers of the application see of their surroundings. */
import type { MessageBus } from '@litebus/bus'
import type { BusContext, Transport } from '@litebus/core'
import type { Gate } from './gate.ts'
import type { Operation, Script } from './history.ts'
import type { Journal, Scope, Subscriber } from './journal.ts'
import type { SimulatedProcess } from './process.ts'
import type { Release } from './releases.ts'
import type { World } from './worlds.ts'

/** What all instances share. */
export interface Environment {
  readonly world: World
  readonly journal: Journal
  readonly gate: Gate
  /** The labels of the crashes and failed tries that have happened. Each happens once. */
  readonly spent: Set<string>
  readonly services: readonly string[]
  /** By label. The label travels in a header, so that different senders write equal bodies. */
  readonly scripts: Map<
    string,
    Script & { readonly messageId: string; readonly failed: Map<Subscriber, number> }
  >
  readonly random: () => number
  /** The generation of keys with which an instance starts. */
  keys: number | undefined
  /** The encryption keys that cannot be fetched. */
  readonly lostKeys: Set<string>
  readonly connect: (service: string, process?: SimulatedProcess) => Transport | undefined
}

/** Where an operation runs. */
export interface Place {
  readonly label: string
  /** With partitions, the tenant of the request. It is chosen unless this member is present. */
  readonly tenantId?: string | undefined
  readonly scope?: Scope | undefined
  readonly transaction?: unknown
  readonly context?: BusContext | undefined
  /** The request has been made before: only its messages with an identity are sent again. */
  readonly isRepeat?: boolean
  readonly skipsTransactions?: boolean
  /** How often the handler has postponed its message. Each time, its calls for timers start anew. */
  readonly round?: number
  /** The run of a handler, with the timers that it has set so far and those that its script cancels. */
  readonly run?: { readonly id: number; readonly set: Set<string>; readonly cancels: readonly string[] }
  /** In an independent transaction, a change of a timer or row could wait for the transaction around it. */
  readonly skipsLocks?: boolean
}

/** The instance in which a handler runs. */
export interface Host {
  readonly bus: MessageBus<unknown>
  readonly process: SimulatedProcess
  readonly release: Release
  readonly isStopping: boolean
  perform(operations: readonly Operation[], place: Place): Promise<void>
  report(error: unknown): void
}
