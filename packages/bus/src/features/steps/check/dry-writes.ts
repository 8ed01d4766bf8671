/*
 * Keeps the code outside steps from sending during a dry run. It can send through its context, and also through a bus
 * that it has imported or, in NestJS, injected.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { uuidV7, type MessageSender, type SendReceipt } from '@litebus/core'
import { processWide } from '@litebus/core/internal'
import { signalKey } from '../../../send/methods.ts'

const dryRuns = processWide('dryRuns', () => ({
  context: new AsyncLocalStorage<{ isOver: boolean }>(),
  isServing: false,
}))

const receipt = (): SendReceipt => ({ id: uuidV7(), outcome: 'sent' })
const sendOne = (): Promise<SendReceipt> => Promise.resolve(receipt())
const sendAll = (_: unknown, entries: readonly unknown[]): Promise<SendReceipt[]> =>
  Promise.resolve(entries.map(receipt))

/** Send methods that succeed without storing anything. */
export const inertSender: MessageSender<unknown> & { readonly [signalKey]: () => Promise<'sent'> } = {
  send: sendOne,
  publish: sendOne,
  sendBatch: sendAll,
  publishBatch: sendAll,
  schedule: () => Promise.resolve({ id: uuidV7(), outcome: 'scheduled' }),
  scheduleRecurring: () => Promise.resolve({ outcome: 'scheduled' }),
  cancel: () => Promise.resolve('cancelled'),
  [signalKey]: () => Promise.resolve('sent'),
}

/** Runs `work` so that the send methods of every bus are inert in it. */
export function inDryRun<T>(work: () => Promise<T>): Promise<T> {
  const run = { isOver: false }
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
 * send for real requests, so the sends must be real again. A process that only checks never sends.
 */
function isInert(): boolean {
  const run = dryRuns.context.getStore()
  return run !== undefined && !(run.isOver && dryRuns.isServing)
}

/** Returns send methods for a bus that call those of `real`, except within a dry run. */
export function inertInDryRuns<TTransaction>(real: MessageSender<TTransaction>): MessageSender<TTransaction> {
  const methods = { ...real }
  for (const name of Reflect.ownKeys(inertSender))
    Reflect.set(methods, name, (...given: unknown[]): unknown => {
      const method = Reflect.get(isInert() ? inertSender : real, name) as (...all: unknown[]) => unknown
      return method(...given)
    })
  return methods
}
