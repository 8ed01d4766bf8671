import type { BusOptions } from '@litebus/bus'
import type { BusContext, HandlingContext } from '@litebus/core'
import type { FactoryProvider, ModuleMetadata } from '@nestjs/common'

/** The members of `TransactionHost` of `@nestjs-cls/transactional` that the module uses. */
export interface TransactionHostLike {
  /** The current transaction, or the plain client outside of one. */
  readonly tx: unknown
  /** Whether `tx` is a transaction. */
  isTransactionActive(): boolean
  /** Runs `work` in a transaction, and commits unless it throws. */
  withTransaction(work: () => Promise<unknown>): Promise<unknown>
}

/** The options of `createBus`. Decorated methods are added to `handlers`, and `logger` defaults to Nest's. */
export interface LiteBusModuleOptions<TTransaction = unknown> extends Omit<
  BusOptions<TTransaction>,
  'exitAfterMs'
> {
  /**
   * Makes sends join the current `@Transactional()` transaction, and opens that of transactional handlers. Required if
   * the application has a `TransactionHost`; pass `false` if that belongs to another database.
   */
  readonly transactionHost?: TransactionHostLike | false
  /** Whether the bus starts with the application. Set it to `false` in a function that calls `runOnce`. @defaultValue true */
  readonly autoStart?: boolean
}

/** Creates a value from injected providers. */
export interface InjectedFactory<T> {
  /** Modules that export the injected providers. */
  readonly imports?: ModuleMetadata['imports']
  /** The providers that are passed to `useFactory`. */
  readonly inject?: FactoryProvider['inject']
  /** Returns the value. */
  readonly useFactory: FactoryProvider<T>['useFactory']
}

/** The second parameter of a handler method, and the value of `REQUEST` in its scope. */
export type MessageContext<TTransaction = unknown> = HandlingContext<TTransaction> & BusContext<TTransaction>
