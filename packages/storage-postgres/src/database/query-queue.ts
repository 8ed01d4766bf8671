import { AsyncLocalStorage } from 'node:async_hooks'

/** Gives a client one statement at a time, in the order of the calls. `pg` 9 no longer does this itself. */
export class QueryQueue {
  readonly #send: (...values: unknown[]) => unknown
  readonly #waiting: (() => void)[] = []
  #running: Promise<unknown> | undefined

  /** `send` is the `query` method of the client. */
  constructor(send: (...values: unknown[]) => unknown) {
    this.#send = send
  }

  /** Resolves when the current statement has ended and the next was sent; undefined while the queue is idle. */
  get running(): Promise<unknown> | undefined {
    return this.#running
  }

  /** If the queue is idle, sends at once and returns the client's answer. Otherwise returns a promise of that answer. */
  query(values: readonly unknown[]): unknown {
    if (this.#running === undefined) return this.#start(values)
    const [first, ...rest] = values
    // `pg` reads a query object during the call, so callers may change it afterwards.
    const copy = [isPlainQuery(first) ? { ...first } : first, ...rest]
    const { promise, resolve, reject } = Promise.withResolvers()
    this.#waiting.push(
      AsyncLocalStorage.bind(() => {
        try {
          resolve(this.#start(copy))
        } catch (error) {
          reject(error)
        }
      }),
    )
    return promise
  }

  /** A statement with a callback, or a cursor, keeps its place in the order, but its end is not awaited. */
  #start(values: readonly unknown[]): unknown {
    const answer = this.#send(...values)
    if (isPromise(answer)) this.#running = answer.then(this.#next, this.#next)
    return answer
  }

  readonly #next = (): void => {
    this.#running = undefined
    while (this.running === undefined && this.#waiting.length > 0) this.#waiting.shift()?.()
  }
}

function isPlainQuery(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || 'submit' in value) return false
  return Reflect.getPrototypeOf(Reflect.getPrototypeOf(value) ?? value) === null
}

/** Avoids `instanceof`: a client can be configured with another Promise implementation. */
export function isPromise(value: unknown): value is Promise<unknown> {
  return typeof (value as { readonly then?: unknown } | undefined)?.then === 'function'
}
