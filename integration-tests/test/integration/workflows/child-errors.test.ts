import { describe, expect, it } from '@jest/globals'
import { isStepError } from '@litebus/bus'
import { defineHandler } from '@litebus/core'
import { child, hour, open, succeeded, workflow } from '../../../support/storages/workflow-service.ts'
import { storageKind } from '../../../support/storages/tested-storages.ts'

class Declined extends Error {
  readonly code = 'CARD_DECLINED'
}

describe('the error of a child that has thrown a listed class', () => {
  async function start(isDeclined: (error: unknown) => boolean) {
    const effects: string[] = []
    const parent = workflow(
      async ({ run, step }) => {
        try {
          return await run('charge', child, 1, { timeoutMs: hour })
        } catch (error) {
          const branch = isDeclined(error) ? 'declined' : 'other'
          effects.push(branch)
          return branch
        } finally {
          await step('release', () => void effects.push('released'), { mustFinish: true })
        }
      },
      { errors: { Declined } },
    )
    const charge = defineHandler({
      contract: child,
      maxAttempts: 1,
      handle: () => Promise.reject<number>(new Declined('no')),
    })
    const service = await open(storageKind, parent, { handlers: [parent, charge] })
    const job = await service.start()
    await service.bus.advance(hour / 2)
    return Object.assign(service, { job, effects })
  }

  it('refuses instanceof before any branch runs, and goes on once the code is tested', async () => {
    let isCorrected = false
    await using service = await start((error) =>
      isCorrected ? isStepError(error, 'CARD_DECLINED') : error instanceof Declined,
    )
    expect(await service.job.status()).toMatchObject({
      failure: { code: 'STEP_INVALID', text: expect.stringContaining("isStepError(error, 'CARD_DECLINED')") },
    })
    expect(service.effects).toEqual([])
    isCorrected = true
    await service.redrive('parent')
    await service.bus.advance(hour)
    expect([await service.job.status(), service.effects]).toEqual([
      succeeded('declined'),
      ['declined', 'released'],
    ])
  })

  it('allows other tests with instanceof', async () => {
    await using service = await start(
      (error) =>
        error instanceof Error && new Declined() instanceof Declined && !((1 as unknown) instanceof Declined),
    )
    expect(await service.job.status()).toEqual(succeeded('declined'))
  })
})
