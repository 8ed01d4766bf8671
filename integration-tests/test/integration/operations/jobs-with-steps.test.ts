import { describe, expect, it } from '@jest/globals'
import { reject, silentLogger as logger } from '@litebus/core'
import { by, child, note, open, parent } from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'
import { rerunsOf } from '../../../support/operations/one-action.ts'

describe.each(storageKinds)('a job with steps in %s', (kind) => {
  it('keeps the ids of its corrected run in each rerun', async () => {
    const ids: string[] = []
    await using service = await open(kind, async ({ step }, n) =>
      n === 0
        ? reject({ code: 'BAD' })
        : step('charge', ({ stepId, send }) => (ids.push(stepId), send(note, 'receipt'))),
    )
    const { id } = await service.start(0)
    await service.act({ action: 'correct', id, body: '1' })
    await service.redrive('parent')
    const access = { principal: 'on-call', credentials: { application: ['app'] } }
    for (const again of [false, true]) {
      await rerunsOf({ ...access, storage: service.bus.storage, logger }).act(
        { ids: [id], again, sends: [] },
        by,
      )
      await service.bus.runUntilIdle()
    }
    expect([ids.length, new Set(ids).size, service.notes]).toEqual([3, 1, ['receipt']])
  })

  it.each([1, 4])('takes its descendants along in a purge of %i messages', async (count) => {
    await using service = await open(kind, ({ run, runAll }, n) =>
      n > 0 ? run('inner', parent, 0) : runAll('rows', child, [0, 0]),
    )
    const { id } = await service.start()
    const { inbox } = service.bus.storage
    expect(await inbox.purge(count === 1 ? { ids: [id] } : { states: ['awaiting', 'retryScheduled'] })).toBe(
      count,
    )
    expect(await service.unfinished()).toBe(0)
  })
})
