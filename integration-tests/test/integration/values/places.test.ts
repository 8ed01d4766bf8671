import { describe, expect, it } from '@jest/globals'
import { defineWorkflow, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { encryption } from '../../../support/payloads/keys.ts'
import { anatomyOf, everyType, typedValues } from '../../../support/payloads/typed-values.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const flow = defineJob<unknown, unknown>({ name: 'flow', version: 1 })
const echo = defineJob<unknown, unknown>({ name: 'echo', version: 1 })
const contractOf = (name: string) => defineContract<unknown>({ name, version: 1 })
const [plain, timer, go, state] = [
  contractOf('plain'),
  contractOf('timer'),
  contractOf('go'),
  contractOf('state'),
]
const opened = defineContract<{ key: string; value: unknown }>({ name: 'opened', version: 1 })
const asked = defineContract<string>({ name: 'asked', version: 1 })

const unstorable = fc.constantFrom<unknown>(new Response(), () => 1, Symbol('s'), /a/, new WeakMap())
const cases = storageKinds.flatMap((kind) => [
  [kind, 'clear', {}] as const,
  [kind, 'encrypted', { encryption }] as const,
])

describe.each(cases)('values in %s, %s', (kind, _, options) => {
  describeSeeds((seed) => {
    it('come back from each place as they were, or their send throws', async () => {
      let seen: Record<string, unknown> = {}
      const handlers = [
        defineWorkflow({
          contract: flow,
          async handle(payload, { step, transactionalStep, run, receive, reportProgress }) {
            // The signal ends the first run, so the last one reads all of these from the storage.
            const value = await step('step', () => payload)
            seen['first run'] ??= value
            const transactional = await transactionalStep('transactional', () => payload)
            const { result: child } = await run('child', echo, payload)
            reportProgress(payload)
            const signal: unknown = Reflect.get(await receive('go', go, { timeoutMs: 3_600_000 }), 'payload')
            Object.assign(seen, { payload, step: value, transactional, child, signal })
            return payload
          },
        }),
        defineHandler({ contract: echo, handle: (value) => value }),
        defineHandler({ contract: timer, handle: (value) => void (seen['timer'] = value) }),
        defineHandler({ contract: plain, handle: () => undefined }),
      ]
      const saga = defineSaga({
        state,
        steps: ({ start, on }) => [
          start(opened, { key: ({ key }) => key, handle: ({ value }) => value }),
          on(asked, { key: (key) => key, handle: (_key, value) => (seen['state'] = value) }),
        ],
      })
      await using data = await testStorage(kind)
      await using bus = await createTestBus({
        ...data.forTestBus(),
        handlers,
        sagas: [saga],
        logger,
        ...options,
      })

      await fc.assert(
        fc.property(typedValues, unstorable, async (value, other) => {
          seen = {}
          await expect(bus.send(plain, [value, other])).rejects.toMatchObject({ code: 'PAYLOAD_INVALID' })
          const key = crypto.randomUUID()
          const { id } = await bus.send(flow, value)
          await bus.schedule(timer, value, { key, afterMs: 0 })
          await bus.send(opened, { key, value })
          await bus.send(asked, key)
          await bus.runUntilIdle()
          const job = bus.jobOf(flow, id)
          seen['progress'] = Reflect.get(await job.status(), 'progress')
          await sendSignal(bus, go, value, { job: flow, id })
          await bus.runUntilIdle()
          seen['result'] = Reflect.get(await job.status(), 'result')
          seen['test bus'] = (await bus.sent(echo)).at(-1)?.payload
          const places = ['payload', 'timer', 'signal', 'first run', 'step', 'transactional', 'child']
          for (const place of [...places, 'progress', 'result', 'state', 'test bus'])
            expect([place, anatomyOf(seen[place])]).toEqual([place, anatomyOf(value)])
        }),
        { numRuns: kind === 'memory' ? 60 : 12, seed, examples: [[everyType, /a/]] },
      )
      expect(await bus.deadLetters()).toEqual([])
    }, 240_000)
  })
})
