import { describe, expect, it, jest } from '@jest/globals'
import { by, hour, open, workflow } from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'

describe.each(storageKinds)('a repaired job with onChange: wait in %s', (kind) => {
  /** The job runs once an hour. `code.steps` names the steps before its sleeps, and stands for the deployed function. */
  async function start(steps: (n: number) => readonly string[]) {
    const [code, ran] = [{ steps }, [] as string[]]
    const service = await open(
      kind,
      workflow(
        async ({ step, sleep }, n) => {
          for (const name of code.steps(n)) await step(name, () => void ran.push(name))
          for (const round of [1, 2, 3, 4]) await sleep(`rest ${String(round)}`, hour)
        },
        { onChange: 'wait' },
      ),
    )
    const job = await service.start(1)
    const { stepReruns } = operatorOf(service.bus.storage)
    return Object.assign(service, {
      ...{ code, ran },
      correct: (n: number) => service.act({ action: 'correct', id: job.id, body: String(n) }),
      rerun: (fromStep: string) => stepReruns.act({ ids: [job.id], fromStep, alone: true, again: true }, by),
      stateAfter: async (hours: number) => {
        await service.bus.advance(hours * hour)
        return (await job.status()).state
      },
    })
  }
  const renamed = (names: readonly string[]) => names.map((name) => (name === 'charge' ? 'bill' : name))

  it.each([
    ['keeps its path', ['wrap', 'charge', 'label']],
    ['leaves out a step', ['charge', 'label']],
    ['adds a step', ['wrap', 'insure', 'charge', 'label']],
    ['changes the order', ['label', 'charge', 'wrap']],
  ])('is held by a renamed step, and only by that, after a correction that %s', async (_, corrected) => {
    await using service = await start((n) => (n === 1 ? ['wrap', 'charge', 'label'] : corrected))
    await service.correct(2)
    await service.stateAfter(1)
    service.code.steps = () => renamed(corrected)
    expect(await service.stateAfter(1)).toBe('waiting')
    expect(service.ran).not.toContain('bill')
    service.code.steps = () => corrected
    expect(await service.stateAfter(4)).toBe('succeeded')
  })

  it('stores its path under the names that release 3.0 reads', async () => {
    await using service = await start((n) => (n === 1 ? ['wrap', 'charge'] : ['charge']))
    const saved = jest.spyOn(service.bus.storage.inbox.steps.workflows.lifetime, 'saveRepairedPath')
    await service.correct(2)
    await service.stateAfter(1)
    expect(saved.mock.lastCall?.[1]).toEqual({
      rerunIds: [],
      uncalled: ['wrap'],
      moved: [{ name: 'charge' }],
    })
  })

  it('is held by a renamed step after a rerun', async () => {
    await using service = await start(() => ['charge', 'label'])
    await service.rerun('label')
    await service.bus.runUntilIdle()
    service.code.steps = () => ['bill', 'label']
    expect([await service.stateAfter(1), service.ran]).toEqual(['waiting', ['charge', 'label', 'label']])
  })

  it.each(['correction', 'rerun'])('may take another path again after a further %s', async (repair) => {
    await using service = await start(() => ['wrap', 'charge', 'label'])
    await service.rerun('label')
    await service.bus.runUntilIdle()
    await (repair === 'rerun' ? service.rerun('label') : service.correct(2))
    service.code.steps = () => ['charge', 'label']
    expect(await service.stateAfter(5)).toBe('succeeded')
  })
})
