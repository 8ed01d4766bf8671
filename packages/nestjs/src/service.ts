import type { LiteBus } from '@litebus/bus'

/** The injectable bus. It can be used from `onModuleInit` until the HTTP server has closed. */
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
