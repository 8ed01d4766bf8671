import { postpone, type Clock } from '@litebus/core'
import type { GivenUpLog, Hold, LeasedEnvelope } from '@litebus/core/adapter'
import { withWiring, type StepHost } from '@litebus/core/internal'
import type { DispatchOutcome } from '@litebus/processing'
import { deploymentDelayMs } from '@litebus/processing/internal'
import type { Outcome } from './dispatch-in-transaction.ts'
import type { HandlerCall } from './handler-call.ts'

interface StepOption {
  readonly acceptsSteps?: boolean
}

const hold: Hold = {
  detail: 'unclaimed',
  kind: 'noSteps',
  text: 'A workflow has begun it, but its handler has no steps and would repeat their effects.',
  remedy:
    'Deploy the workflow again, or cancel the message. To run it from its start, set acceptsSteps on the handler.',
}

/** Returns a check for a message with steps, which postpones it unless its handler accepts them. */
export function createStepFence(
  clock: Clock,
  givenUp: GivenUpLog,
): (handler: StepOption, envelope: LeasedEnvelope) => DispatchOutcome | undefined {
  return ({ acceptsSteps }, envelope) => {
    if (acceptsSteps === true) return undefined
    const { id: messageId, contractName, createdAt } = envelope.message
    const failure = { category: 'CONFIGURATION', code: 'HANDLER_WITHOUT_STEPS' } as const
    const fields = { contractName, remedy: hold.remedy }
    givenUp.report({ ...failure, as: 'skipped', messageId, place: 'inbox', fields })
    return {
      kind: 'unavailable',
      delayMs: deploymentDelayMs(createdAt, clock.now()),
      isPostponed: true,
      hold,
    }
  }
}

/** `waitAfter` is the error handler of a transactional dispatch, which rethrows the errors that use an attempt. */
export function stepHostOf(
  {
    handler,
    envelope,
    row,
    dispatch,
  }: Omit<HandlerCall<never>, 'handler'> & { readonly handler: StepOption },
  waitAfter: (error: unknown) => Outcome,
): StepHost {
  const { contractVersion: version, text, body } = envelope.message
  return {
    attempts: dispatch.stepHost,
    acceptsSteps: handler.acceptsSteps === true,
    hasBegun: envelope.hasSteps === true,
    payload: {
      contract: row.contract,
      message: row.message,
      encoded: { version, body: row.body ?? text ?? body },
    },
    async waitAfter(error) {
      const outcome = await Promise.resolve(waitAfter(error)).catch(() => undefined)
      if (outcome?.kind !== 'unavailable') return undefined
      return withWiring(postpone({ afterMs: outcome.delayMs }), { keyError: outcome.keyError })
    },
  }
}
