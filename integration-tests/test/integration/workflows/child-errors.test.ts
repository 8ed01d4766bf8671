import { describe, expect, it } from '@jest/globals'
import { defineWorkflow, isStepError } from '@litebus/bus'
import { defineHandler, reject } from '@litebus/core'
import { child, hour, open, succeeded, workflow } from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'

class Declined extends Error {
  readonly code = 'card_declined'
  readonly status = 402
}
class Expired extends Declined {}

const failures = {
  'a listed class': [() => Promise.reject(new Declined('no')), [true, true, 402]],
  'a subclass of it': [() => Promise.reject(new Expired('no')), [true, true, 402]],
  'a wrapped error': [() => Promise.reject(new Error('no', { cause: new Declined() })), [false, true, null]],
  'another error': [() => Promise.reject(new TypeError('no')), [false, false, null]],
  'a rejection': [() => reject({ code: 'card_declined' }), [false, true, null]],
} as const

describe.each(storageKinds)('in %s, a parent tells the failure of a child like that of a step', (kind) => {
  it.each(
    Object.entries(failures).flatMap(([name, one]) => [
      [name, 'job', ...one] as const,
      [name, 'workflow', ...one] as const,
    ]),
  )('%s from a %s', async (_, form, fail, expected) => {
    const charge = () => fail() as Promise<never>
    const describeError = (error: unknown) => [
      error instanceof Declined,
      isStepError(error, 'card_declined'),
      (error as Partial<Declined>).status ?? null,
    ]
    const parent = workflow(
      async ({ run, step, sleep }) => {
        const ofStep = await step('own', charge, { maxAttempts: 1 }).catch(describeError)
        const ofChild = await run('child', child, 1).catch(describeError)
        await sleep('until the next run', hour)
        return [ofStep, ofChild]
      },
      { errors: { CardDeclined: Declined } },
    )
    const common = { contract: child, maxAttempts: 1 }
    const handler =
      form === 'job'
        ? defineHandler({ ...common, handle: charge })
        : defineWorkflow({ ...common, handle: (_, { step }) => step('charge', charge) })
    await using service = await open(kind, parent, { handlers: [parent, handler] })
    const job = await service.start()
    await service.bus.advance(2 * hour)
    expect(await job.status()).toEqual(succeeded([expected, expected]))
  })
})
