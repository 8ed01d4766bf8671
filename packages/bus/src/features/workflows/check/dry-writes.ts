/*
 * Keeps the code outside steps from writing during a dry run. It can write through its context, and also through a bus
 * that it has imported or, in NestJS, injected. There are three kinds of call:
 *
 * - A send, timer or signal on its own is dropped, and gets a made-up result, so that the function can go on.
 * - Such a call in a transaction of the application is refused. If it were dropped, that transaction would commit
 *   without its message. The error makes the application roll back.
 * - Any other write, such as `bus.transaction`, is held: it does not start, and its promise never settles. An error
 *   would send the function into a `catch` that no real run takes.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { InvalidOperationError, type MessageSender } from '@litebus/core'
import { processWide } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { ambientTransactions } from '@litebus/processing/internal'
import type { MessageBus } from '../../../bus-types.ts'
import { CallPromise } from '../engine/call.ts'

/** Tells a dry run how its function depends on writes. */
export interface WriteListener {
  /** The function has got a made-up result, and its path may depend on it. */
  readonly onGuess: () => void
  /** The function awaits a write that is held, or a write has been refused. */
  readonly onNeed: () => void
}

const dryRuns = processWide('dryRuns', () => ({
  context: new AsyncLocalStorage<{ isOver: boolean } & WriteListener>(),
  isServing: false,
}))

/** Runs `work` so that no bus writes in it. */
export function inDryRun<T>(listener: WriteListener, work: () => Promise<T>): Promise<T> {
  const run = { ...listener, isOver: false }
  return dryRuns.context.run(run, work).finally(() => {
    run.isOver = true
  })
}

/** Records that a bus of this process has been started. */
export function noteServing(): void {
  dryRuns.isServing = true
}

/**
 * A timer or a connection that a dry run has created keeps its context for good. In a process that serves, it may later
 * write for real requests, so the writes must be real again. A process that only checks never writes.
 */
export function isDry(): boolean {
  const run = dryRuns.context.getStore()
  return run !== undefined && !(run.isOver && dryRuns.isServing)
}

/** A rejection that does not end the process if the caller ignores it. */
export function refusal(text: string): Promise<never> {
  const refused = Promise.reject(new InvalidOperationError(text))
  refused.catch(() => undefined)
  return refused
}

function guess<T>(value: T): T {
  dryRuns.context.getStore()?.onGuess()
  return value
}

/** A receipt counts as a guess only if the function reads it. */
function receipt(outcome: string, id = uuidV7()): object {
  return {
    get id() {
      return guess(id)
    },
    get outcome() {
      return guess(outcome)
    },
  }
}

const receipts = (entries: unknown): object[] =>
  Array.from(entries as Iterable<unknown>, () => receipt('sent'))

/** For each send method, the position of its options among the arguments, and its made-up result. */
const sendMethods: Readonly<
  Record<keyof MessageSender<unknown>, readonly [number, (second: unknown) => unknown]>
> = {
  send: [2, () => receipt('sent')],
  publish: [2, () => receipt('sent')],
  sendBatch: [2, receipts],
  publishBatch: [2, receipts],
  schedule: [2, () => receipt('scheduled')],
  scheduleRecurring: [2, () => receipt('scheduled')],
  cancel: [1, () => guess('cancelled')],
  sendSignal: [2, () => guess('sent')],
}

type Method = (...given: unknown[]) => unknown

/** Creates all send methods of a bus or context from their keys. */
export function senderOf<TTransaction>(
  methodOf: (name: keyof typeof sendMethods) => Method,
): MessageSender<TTransaction> {
  const names = Reflect.ownKeys(sendMethods) as (keyof typeof sendMethods)[]
  const methods: object = Object.fromEntries(names.map((name) => [name, methodOf(name)]))
  return methods as MessageSender<TTransaction>
}

/** Whether a call of a send method with these arguments would write in a transaction. */
export function joinsTransaction(
  name: keyof typeof sendMethods,
  given: readonly unknown[],
  sendMiddleware: readonly object[],
): boolean {
  const [optionsAt] = sendMethods[name]
  const { transaction } = Object(given[optionsAt]) as { readonly transaction?: unknown }
  return transaction !== undefined || sendMiddleware.some((one) => ambientTransactions.get(one)?.() === true)
}

/** Creates send methods that store nothing, for a bus with this send middleware. */
export function drySender<TTransaction>(sendMiddleware: readonly object[]): MessageSender<TTransaction> {
  return senderOf((name) => (...given) => {
    const [, resultOf] = sendMethods[name]
    if (!joinsTransaction(name, given, sendMiddleware))
      return Promise.resolve().then(() => resultOf(given[1]))
    dryRuns.context.getStore()?.onNeed()
    return refusal(
      'expected no write in a transaction while a workflow is checked, found one; move that work into a step',
    )
  })
}

/** Returns send methods for a bus that call those of `real`, except within a dry run. */
export function sendsOutsideDryRuns<TTransaction>(
  real: MessageSender<TTransaction>,
  sendMiddleware: readonly object[],
): MessageSender<TTransaction> {
  const dry = drySender(sendMiddleware)
  return senderOf(
    (name) =>
      (...given) =>
        (Reflect.get(isDry() ? dry : real, name) as Method)(...given),
  )
}

/** Returns a function that calls `real`, except within a dry run, where the call is held. */
export function heldInDryRuns<TMethod extends (...given: never[]) => Promise<unknown>>(
  real: TMethod,
): TMethod {
  return ((...given) => {
    if (!isDry()) return real(...given)
    const held = new CallPromise(() => undefined)
    held.onAwait = dryRuns.context.getStore()?.onNeed
    return held
  }) as TMethod
}

/** Returns a `jobOf` whose jobs cannot be cancelled or retried within a dry run. */
export function jobsOutsideDryRuns(real: MessageBus['jobOf']): MessageBus['jobOf'] {
  return (contract, id) => {
    const job = real(contract, id)
    return {
      ...job,
      cancel: heldInDryRuns(() => job.cancel()),
      retry: heldInDryRuns<typeof job.retry>((options) => job.retry(options)),
    }
  }
}
