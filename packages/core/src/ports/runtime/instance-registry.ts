import type { ContractSelector } from '../queue/lease.ts'
import type { GroupSubscription } from './service-store.ts'
import type { ProcessorReport, StepLimitReport } from './processor-report.ts'
import type { WorkflowTerms } from '../features/workflow-lifetime.ts'

/** A problem with an installation. */
export interface Finding {
  /** The check that found it. */
  readonly check: 'schema' | 'permissions' | 'pooler' | 'workers' | 'retention' | 'queues'
  /** `error` if messages are not handled or can be lost. */
  readonly severity: 'error' | 'warning'
  /** What is wrong. */
  readonly problem: string
  /** What to do. */
  readonly remedy: string
  /** Equal for two findings whose problems differ only in a time, or in a count that grows. @defaultValue `problem` */
  readonly key?: string
  /** Names the stalled message, group, timers or schedule that it reports. */
  readonly stall?: string
  /** Set if it only says that this login cannot run a check. The gauge of problems does not count it. @defaultValue false */
  readonly isUnchecked?: boolean
  /** Set if it may describe a correct installation, so that `litebus doctor` prints it, but does not fail. @defaultValue false */
  readonly isNote?: boolean
  /** Present if it reports a past event on the broker, which an operator can acknowledge. */
  readonly alarm?: {
    /** The stream or queue. */
    readonly name: string
    /** The name of this service, if the messages were for it. Its senders have to replay them. */
    readonly receiver?: string
    /** The replay of this service that restores the messages, if it has sent them. */
    readonly replay?: { readonly stream: string } | { readonly to: string }
  }
}

/**
 * What one running bus does with a storage. A reader of the PostgreSQL transport is registered too, with only the required
 * members.
 */
export interface ServiceInstance {
  /** UUID of this run. */
  readonly id: string
  /** Name of its service, if it has one. */
  readonly service?: string
  /** Name of its host. */
  readonly host?: string
  /** Id of its process. */
  readonly pid?: number
  /** Version of the application, if it has one. */
  readonly version?: string
  /** When it started, in ISO 8601 format. */
  readonly startedAt?: string
  /** The handler groups that it has paused. */
  readonly pausedGroups?: readonly string[]
  /** The problems that it has found in its own configuration and connections. */
  readonly findings?: readonly Finding[]
  /** The parts that failed its last health check, with the type of each error. */
  readonly downParts?: readonly { readonly name: string; readonly error?: string }[]
  /** Its workers and relays. */
  readonly processors?: readonly ProcessorReport[]
  /** A digest of each schedule that it follows. */
  readonly schedules?: readonly string[]
  /** Whether it holds due timers back until it has caught up with the broker. */
  readonly holdsTimers?: boolean
  /** Up to 20 workflows for each cause whose wait is over but may not end yet, each with the time for which it is overdue. */
  readonly heldWaits?: readonly {
    readonly id: string
    readonly hold: 'backlog' | 'openSender'
    readonly overdueMs: number
  }[]
  /** The longest `retentionMs` that its options set. */
  readonly retentionMs?: number
  /** The stores from which it deletes old messages even if another process has `retention: false`. @defaultValue both */
  readonly deletesFrom?: readonly ('inbox' | 'outbox')[]
  /** The handler groups that it runs. */
  readonly groups?: readonly string[]
  /** Its groups with `stepsOnly`. @defaultValue none */
  readonly stepGroups?: readonly string[]
  /** The limits of those groups. @defaultValue unknown */
  readonly stepLimits?: readonly StepLimitReport[]
  /** The contract and group of each of its handlers. */
  readonly subscriptions?: readonly GroupSubscription[]
  /** The `name` of each of its handlers that has steps. A `stepId` derives from that name. `onCancel` is its option. @defaultValue unknown */
  readonly workflows?: readonly {
    readonly contract: string
    readonly group: string
    readonly name: string
    readonly onCancel?: WorkflowTerms['onCancel']
  }[]
  /** The contract versions that its workers lease, with their groups. @defaultValue none */
  readonly leases?: readonly (ContractSelector & { readonly group: string })[]
  /** The contract versions that its workers complete without handling. @defaultValue none */
  readonly ignores?: readonly { readonly group: string; readonly name: string; readonly version: number }[]
  /** For each of its jobs: the current version, then those whose results it upcasts. @defaultValue unknown */
  readonly results?: readonly ContractSelector[]
  /** How its `send` writes to the inbox, so that `litebus send` can write the same rows. @defaultValue unknown */
  readonly localSends?: {
    readonly encrypts: boolean
    /** 0 means no limit. */
    readonly maxMessageBytes: number
    readonly contracts: readonly {
      readonly name: string
      readonly version: number
      /** The lineage of each handler group that gets a row. */
      readonly lineages: Readonly<Record<string, string>>
      /** Set if the rows depend on send middleware, a serializer or the key of a saga. */
      readonly needsCode?: boolean
    }[]
  }
  /** The sources that it consumes, as `Transport.readerOf` names them. */
  readonly sources: readonly string[]
  /** Names of the contracts that it handles. */
  readonly handles: readonly string[]
  /** Names of the contracts that it sends through a transport. */
  readonly sends: readonly string[]
}

/** The buses that currently use a storage. */
export interface InstanceRegistry {
  /** Records an instance for `ttlMs` by the store's clock, and returns the other live ones, at most 1000. */
  announce(instance: ServiceInstance, ttlMs: number): Promise<readonly ServiceInstance[]>
  /** Removes an instance. */
  withdraw(id: string): Promise<void>
}
