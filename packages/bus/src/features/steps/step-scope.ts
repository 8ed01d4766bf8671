/* Gives the sends of a step its identity and transaction. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { HandlerContext, MessageBusContext } from '@litebus/core'
import { idOfSend } from '@litebus/core/adapter'
import { executionOf, startExecution, type StartedStep } from '@litebus/core/internal'
import type { Feature } from '../../feature.ts'
import { asSender } from '../../send/rerun-scope.ts'
import type { StepContext } from './types.ts'

const current = new AsyncLocalStorage<StartedStep>()

/** A context that numbers its sends apart from those of the handler and of other steps. */
export function stepContextOf<TTransaction>(
  context: MessageBusContext<TTransaction>,
  label: string,
  transaction: TTransaction | undefined,
): StepContext<TTransaction> {
  const from = { ...context, sent: new Map<string, number>(), handler: `${context.handler} ${label}` }
  const { key, sagaCause, rerun, failedSteps } = executionOf(context)
  startExecution(from, { key, sagaCause, rerun, failedSteps })
  return {
    ...from,
    ...(transaction !== undefined && { transaction }),
    stepId: idOfSend({ from, contractName: '', body: new Uint8Array(), sendKey: '' }),
  }
}

/** Runs the work of a step. */
export async function inStep<T>(given: Omit<StartedStep, 'isRunning'>, work: () => T): Promise<Awaited<T>> {
  const frame = { ...given, isRunning: true }
  executionOf(frame.context).step = frame
  try {
    // The lazy query of an ORM starts when it is awaited.
    return await asSender(frame.context, () => current.run(frame, async () => await work()))
  } finally {
    frame.isRunning = false
  }
}

/** Whether the calling code belongs to a running step of this handler. */
export function isInStep({ sent }: HandlerContext): boolean {
  const frame = current.getStore()
  return frame?.isRunning === true && frame.handler.sent === sent
}

/** The send steps of one bus. */
export function stepSends<TTransaction>(bus: object): Pick<Feature<TTransaction>, 'onSendStart' | 'onSend'> {
  return {
    onSendStart(outgoing) {
      const frame = current.getStore()
      if (frame?.bus !== bus) return outgoing
      const { from } = outgoing.options
      const belongs =
        from === undefined ? frame.isRunning && frame.hasBusSends : from.sent === frame.handler.sent
      return belongs ? { ...outgoing, options: { ...outgoing.options, from: frame.context } } : outgoing
    },
    onSend: [
      (outgoing) => {
        const { from } = outgoing.options
        const frame = from && executionOf(from).step
        if (frame?.bus !== bus || frame.context.transaction === undefined) return outgoing
        // A writer inherits only the transactions that the storage has opened.
        const { transaction = frame.context.transaction as TTransaction } = outgoing.options
        const options = { ...outgoing.options, transaction }
        // A key from send middleware could be that of a waiting ancestor.
        if (frame.sendsChildren) delete options.orderingKey
        return { ...outgoing, options }
      },
    ],
  }
}
