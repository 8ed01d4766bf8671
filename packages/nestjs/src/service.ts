import type { LiteBus, MessageBus } from '@litebus/bus'

/** The members of {@link MessageBusService} that a fake implements. This class never gains a member, and is also a token. */
export class LiteBusService<TTransaction = unknown> {
  /** Returns the underlying bus, for its `storage`, `topology` or `drain`. The module starts and stops it. */
  readonly unwrap: () => LiteBus<TTransaction>

  /** Called by `LiteBusModule`. */
  constructor(unwrap: () => LiteBus<TTransaction>) {
    this.unwrap = unwrap
  }

  /** Stores a command or job. Its receiver gets it after the commit. */
  readonly send: LiteBus<TTransaction>['send'] = (...args) => this.unwrap().send(...args)
  /** Stores an event. Every subscriber gets it after the commit. */
  readonly publish: LiteBus<TTransaction>['publish'] = (...args) => this.unwrap().publish(...args)
  /** Sets or moves a timer. */
  readonly schedule: LiteBus<TTransaction>['schedule'] = (...args) => this.unwrap().schedule(...args)
  /** Cancels a timer. */
  readonly cancel: LiteBus<TTransaction>['cancel'] = (...args) => this.unwrap().cancel(...args)
  /** Runs `work` in a transaction of the storage. With an ORM, use the ORM's transactions instead. */
  readonly transaction: LiteBus<TTransaction>['transaction'] = (...args) => this.unwrap().transaction(...args)
}

/** The injectable bus. It can be used from `onModuleInit` until the HTTP server has closed. Minor releases add members. */
export class MessageBusService<TTransaction = unknown> extends LiteBusService<TTransaction> {
  /** Returns the underlying bus, for its `storage`, `topology` or `drain`. The module starts and stops it. */
  override readonly unwrap: () => MessageBus<TTransaction>

  /** Called by `LiteBusModule`. */
  constructor(unwrap: () => MessageBus<TTransaction>) {
    super(unwrap)
    this.unwrap = unwrap
  }

  /** Stores many commands or jobs in one statement. */
  readonly sendBatch: MessageBus<TTransaction>['sendBatch'] = (...args) => this.unwrap().sendBatch(...args)
  /** Stores many events in one statement. */
  readonly publishBatch: MessageBus<TTransaction>['publishBatch'] = (...args) =>
    this.unwrap().publishBatch(...args)
  /** Creates or replaces a timer that repeats. */
  readonly scheduleRecurring: MessageBus<TTransaction>['scheduleRecurring'] = (...args) =>
    this.unwrap().scheduleRecurring(...args)
  /** Stores a signal for the workflow of a job. */
  readonly sendSignal: MessageBus<TTransaction>['sendSignal'] = (...args) => this.unwrap().sendSignal(...args)
  /** Does all due work once, in a module with `autoStart: false`. */
  readonly runOnce: MessageBus<TTransaction>['runOnce'] = (...args) => this.unwrap().runOnce(...args)
  /** Lists the jobs of a tenant. */
  readonly listJobs: MessageBus<TTransaction>['listJobs'] = (...args) => this.unwrap().listJobs(...args)
  /** Reads, awaits, watches, retries or cancels a job. */
  readonly jobOf: MessageBus<TTransaction>['jobOf'] = (...args) => this.unwrap().jobOf(...args)
  /** Reads an instance of a saga. */
  readonly readSaga: MessageBus<TTransaction>['readSaga'] = (...args) => this.unwrap().readSaga(...args)
}
