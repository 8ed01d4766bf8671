/* The storage of one service, as the parts of a bus use it. */
import {
  InvalidOperationError,
  type HandlerContext,
  type InboxStore,
  type MessageStore,
  type TransactionalWriteOptions,
} from '@litebus/core'
import type {
  ServiceClaim,
  ServiceProfile,
  StepStore,
  SubscriptionStore,
  WorkflowLifetime,
  WorkflowStore,
  StreamNotes,
} from '@litebus/core/adapter'
import type { WriterOptions } from '@litebus/processing/internal'
import type { BusStorage } from './bus-options.ts'

/** The part of a step store that the run of a workflow uses. */
export interface RunStore<TTransaction> extends Omit<StepStore<TTransaction>, 'workflows' | 'wake'> {
  readonly workflows: Omit<WorkflowStore<TTransaction>, 'signal' | 'hasBacklog' | 'lifetime'> & {
    readonly lifetime: Omit<WorkflowLifetime, 'peek' | 'readAccepted'>
  }
}

/** The storage of one service. */
export interface ServiceStorage<TTransaction> {
  /** The object from the adapter, such as `postgresStorage`. Applications get it as `bus.storage`. */
  readonly given: BusStorage<TTransaction>
  readonly inbox: InboxStore<TTransaction>
  readonly outbox: MessageStore<TTransaction>
  /** Writes to the inbox. The draft of a send replaces this member and `subscriptions`. */
  readonly appender: WriterOptions<TTransaction>['store']
  readonly subscriptions: Pick<SubscriptionStore, 'read' | 'add' | 'remove'>
  /** With partitions, the watch of the topology replaces these notes by those of all. */
  readonly streams: StreamNotes
  /** The dry run of a workflow replaces this member and `forgetTimerCalls`. */
  readonly steps: RunStore<TTransaction>
  readonly forgetTimerCalls: InboxStore['forgetTimerCalls']
  readonly lendsTransactions: boolean
  /**
   * An object that identifies the storage when an outage is logged. Components that have the same `resource` log an
   * outage only once between them.
   */
  readonly resource: object
  /** @throws InvalidOperationError for the storage of an ORM. */
  transactions(): Required<Pick<BusStorage<TTransaction>, 'transaction' | 'savepoint'>>
  /**
   * Returns the transaction that a write joins. That is the option `transaction` if it is given. Otherwise it
   * is the transaction of the sending handler, provided that the handler's transaction belongs to this
   * storage.
   */
  transactionOf(options: TransactionalWriteOptions<TTransaction>): TTransaction | undefined
  /** Finds the service's tables, migrates them if asked to, and records that they belong to this service. */
  open(migrate: boolean): Promise<void>
  /** Finds the service's tables, and checks that they are its own. Unlike `open`, this writes nothing. */
  openToRead(): Promise<void>
  close(): Promise<void>
}

/** Returns the storage of the service in `profile`, or without a profile that of an unnamed service. */
export function serviceStorage<TTransaction>(
  base: BusStorage<TTransaction>,
  profile?: ServiceProfile,
): ServiceStorage<TTransaction> {
  const given: typeof base & { readonly claim?: ServiceClaim } = profile ? base.forService(profile) : base
  const { inbox, outbox, subscriptions, schema, claim } = given
  return {
    given,
    inbox,
    outbox,
    appender: inbox,
    subscriptions,
    streams: subscriptions.streams,
    steps: inbox.steps,
    forgetTimerCalls: (callIds) => inbox.forgetTimerCalls(callIds),
    lendsTransactions: given.lendsTransactions !== false,
    resource: schema ?? inbox,
    transactions() {
      if (given.transaction === undefined || given.savepoint === undefined)
        throw new InvalidOperationError(
          'expected a storage that opens transactions, found one for an ORM; open the transaction with the ORM, and pass it to send',
        )
      return { transaction: given.transaction.bind(given), savepoint: given.savepoint.bind(given) }
    },
    transactionOf({ transaction, from }) {
      if (transaction !== undefined) return transaction
      const inherited = (from as Partial<HandlerContext<TTransaction & object>> | undefined)?.transaction
      return inherited && inbox.ownsTransaction(inherited) ? inherited : undefined
    },
    async open(migrate) {
      await given.checkStart?.()
      await claim?.locate()
      if (migrate) await schema?.migrate()
      await claim?.record()
    },
    async openToRead() {
      await claim?.locate()
      await claim?.verify()
    },
    close: async () => given[Symbol.asyncDispose]?.(),
  }
}
