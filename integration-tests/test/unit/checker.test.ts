import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { withScope } from '@litebus/conformance'
import { runChecker } from '../../../packages/conformance/src/store/checker/run-checker.ts'
import { memoryBinding } from '../../../packages/storage-memory/test/memory-fixture.ts'

const plan = { keys: 5, workers: 1, producers: 1, leaseMs: 60_000, handlingMs: 1, backlog: 9, deaths: false }

it('the store checker handles a transaction that commits after its time is up', () =>
  withScope(async (scope) => {
    const fixture = await memoryBinding.open(scope)
    const begin = async () => {
      for (let turn = 0; turn < 200; turn += 1) await nextTurn()
      return fixture.begin()
    }
    await runChecker({ ...fixture, begin }, { ...plan, durationMs: 0, seed: 1 })
    expect((await fixture.outbox.query({ states: ['succeeded'] })).records).not.toEqual([])
  }))
