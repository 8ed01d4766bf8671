/*
 * Makes a message that is sent during a workflow step belong to that step. The message's id is then derived from the
 * step, and the message is written in the step's transaction.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { HandlerContext } from '@litebus/core'
import { executionOf, type StartedStep } from '@litebus/core/internal'
import type { Outgoing } from './outgoing.ts'
import { asSender } from './rerun-sends.ts'

const current = new AsyncLocalStorage<StartedStep>()

/** Runs the work of a step. */
export async function inStep<T>(given: Omit<StartedStep, 'isRunning'>, work: () => T): Promise<Awaited<T>> {
  const step = { ...given, isRunning: true }
  executionOf(step.context).step = step
  try {
    // The result is awaited inside the scope, because an ORM's lazy query starts only when it is awaited.
    return await asSender(step.context, () => current.run(step, async () => await work()))
  } finally {
    step.isRunning = false
  }
}

/** Whether the calling code belongs to a running step of this handler. */
export function isInStep({ sent }: HandlerContext): boolean {
  const step = current.getStore()
  return step?.isRunning === true && step.handler.sent === sent
}

/**
 * Sets the option `from`, which identifies the sender of a message, to the context of the current step. The message's
 * id and transaction then come from the step. This is done in two cases:
 * - The step sends the message through the context of its workflow instead of its own context.
 * - The step sends the message with `bus.send`, and is configured to treat such calls as its own sends
 *   (`hasBusSends`), as in the NestJS integration.
 */
export function attributeToStep<TTransaction>(
  outgoing: Outgoing<TTransaction>,
  bus: object,
): Outgoing<TTransaction> {
  const step = current.getStore()
  if (step?.bus !== bus) return outgoing
  const { from } = outgoing.options
  const belongs = from === undefined ? step.isRunning && step.hasBusSends : from.sent === step.handler.sent
  return belongs ? { ...outgoing, options: { ...outgoing.options, from: step.context } } : outgoing
}

/**
 * Adds the transaction of the sending step to the options of a message. The message writer can take a
 * transaction from the step's context by itself, but only one that the storage has opened. Without this
 * function, the writer would miss a transaction that an ORM has opened.
 */
export function inStepTransaction<TTransaction>(
  outgoing: Outgoing<TTransaction>,
  bus: object,
): Outgoing<TTransaction> {
  const { from } = outgoing.options
  const step = from && executionOf(from).step
  if (step?.bus !== bus || step.context.transaction === undefined) return outgoing
  const { transaction = step.context.transaction as TTransaction } = outgoing.options
  const options = { ...outgoing.options, transaction }
  // Removes any ordering key that send middleware has added to a child job. The parent could hold the same
  // key while it waits for the child, and the child would then never run.
  if (step.sendsChildren) delete options.orderingKey
  return { ...outgoing, options }
}
