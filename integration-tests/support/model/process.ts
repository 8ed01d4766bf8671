import { setMaxListeners } from 'node:events'
import type { BusStorage } from '@litebus/bus'
import { StoreUnavailableError, type Clock } from '@litebus/core'
import type { LeaseBatch } from '@litebus/core/adapter'

type Method = (...values: unknown[]) => unknown

/** The storage methods that run the application's work in a transaction. */
const transactional = new Set([
  'transaction',
  'savepoint',
  'saveInTransaction',
  'completeInTransaction',
  'completeBatchInTransaction',
])
const synchronous = new Set(['ownsTransaction', 'isWorkSignalDegraded', 'recordedBy', 'explainError', 'bind'])

/** Long enough for the instance to lease the messages again. */
const lateOutcomeMs = 9000

/** Stands between a bus and its storage and clock, to delay, crash or freeze it as if it had a process of its own. */
export class SimulatedProcess {
  jitterMs = 0
  onLostClaim: ((messageId: string) => void) | undefined
  /** How long the calls of a storage method take to arrive. */
  readonly lagMs = new Map<string, number>()
  /** How long the next lease that finds messages lasts. The next settlement then takes `lateOutcomeMs`. */
  nextLeaseMs: number | undefined
  #isOutcomeLate = false
  /** The stores that it cannot reach. */
  readonly unreachable = new Set<string>()
  /** It crashes after this many further storage calls. The last one takes effect, but its answer is lost. */
  callsLeft = Infinity
  readonly clock: Clock
  readonly #onCrash: () => void
  readonly #life = new AbortController()
  readonly crashed = this.#life.signal
  #frozen: PromiseWithResolvers<void> | undefined

  constructor(clock: Clock, onCrash: () => void) {
    this.#onCrash = onCrash
    setMaxListeners(0, this.crashed)
    this.clock = {
      ...clock,
      schedule: (delayMs, callback) => {
        let isCancelled = false
        const timer = clock.schedule(delayMs, () => {
          void Promise.resolve(this.#frozen?.promise).then(() => {
            if (!isCancelled) callback()
          })
        })
        return {
          ...timer,
          cancel() {
            isCancelled = true
            timer.cancel()
          },
        }
      },
    }
  }

  get isAlive(): boolean {
    return !this.crashed.aborted
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.schedule(ms, resolve))
  }

  freeze(): void {
    this.#frozen ??= Promise.withResolvers()
  }

  thaw(): void {
    this.#frozen?.resolve()
    this.#frozen = undefined
  }

  crash(): void {
    if (!this.isAlive) return
    this.#life.abort()
    this.thaw()
    this.#onCrash()
  }

  assertAlive(): void {
    if (!this.isAlive) throw new StoreUnavailableError('the process has crashed')
  }

  /** Wraps all methods of a storage, also those of its stores. */
  connect<T extends object = BusStorage<unknown>>(target: T, store = ''): T {
    const wrapped = Object.entries(target).map(([name, value]: [string, unknown]) => {
      if (typeof value === 'object' && value !== null) return [name, this.connect(value, store)]
      if (typeof value !== 'function' || synchronous.has(name) || name === 'waitForWork') return [name, value]
      const method = this.#withLateOutcomes(name, (value as Method).bind(target))
      if (name === 'forService')
        return [name, (profile: unknown) => this.connect(method(profile) as object, store)]
      const guard = (work: unknown): unknown =>
        transactional.has(name) && typeof work === 'function' ? this.#guarded(work as Method) : work
      return [
        name,
        (...values: unknown[]) =>
          this.unreachable.has(store)
            ? Promise.reject(new StoreUnavailableError('the partition is down'))
            : this.#guarded(method, this.lagMs.get(name))(...values.map(guard)),
      ]
    })
    return { ...target, ...Object.fromEntries(wrapped) } as T
  }

  #withLateOutcomes(name: string, method: Method): Method {
    if (name === 'settle')
      return (...values) => {
        if (!this.#isOutcomeLate) return method(...values)
        this.#isOutcomeLate = false
        return this.sleep(lateOutcomeMs).then(() => method(...values))
      }
    if (name !== 'lease') return method
    return (request, ...rest) => {
      const { nextLeaseMs: leaseMs } = this
      if (leaseMs === undefined) return method(request, ...rest)
      return Promise.resolve(method({ ...(request as object), leaseMs }, ...rest)).then((batch) => {
        if ((batch as LeaseBatch).envelopes.length > 0)
          [this.nextLeaseMs, this.#isOutcomeLate] = [undefined, true]
        return batch
      })
    }
  }

  #guarded(method: Method, lagMs = 0): Method {
    return async (...values) => {
      if (lagMs > 0) await this.sleep(lagMs)
      if (this.#frozen) await this.#frozen.promise
      this.assertAlive()
      const result = await method(...values)
      if (this.#frozen) await this.#frozen.promise
      if ((this.callsLeft -= 1) < 0) this.crash()
      this.assertAlive()
      return result
    }
  }
}
