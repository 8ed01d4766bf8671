import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, type StepError } from '@litebus/bus'
import {
  DuplicateInFlightError,
  noTelemetry,
  postpone,
  reject,
  retry,
  silentLogger as logger,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import {
  child,
  hour,
  note,
  open,
  parent,
  succeeded,
  workflow,
  type Flow,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const fail = () => Promise.reject(new Error('down'))

describe.each(storageKinds)('a workflow in %s', (kind) => {
  it.each([
    [false, 'succeeded', ['charged', 'shipped']],
    [true, 'failed', ['charged', 'refunded']],
  ])('repeats a failed step after a redrive unless it has refunded (%s)', async (refunds, state, ledger) => {
    let isDown = true
    await using service = await open(
      kind,
      workflow(async ({ step }) => {
        await step('charge', ({ send }) => send(note, 'charged'))
        await step('ship', ({ send, attempt }) =>
          isDown || attempt === 1 ? fail() : send(note, 'shipped'),
        ).catch(async (error: unknown) => {
          if (refunds) await step('refund', ({ send }) => send(note, 'refunded'))
          throw error
        })
      }),
    )
    const job = await service.start()
    await service.bus.advance(hour)
    const advice = expect.stringContaining(refunds ? 'so a redrive does not repeat it' : 'tries it again')
    expect(await service.bus.deadLetters()).toMatchObject([{ attempts: 1, error: advice }])
    isDown = false
    await service.redrive('parent')
    await service.bus.advance(hour)
    expect([(await job.status()).state, service.notes]).toEqual([state, ledger])
  })

  it.each([
    ['postponed', 'failed'],
    ['postponed', 'succeeded'],
    ['child', 'failed'],
    ['child', 'succeeded'],
  ])('finishes the %s refund of one branch after another fails, and has then %s', async (way, state) => {
    let polls = 0
    await using service = await open(
      kind,
      workflow(({ step, run }) => {
        const refund = () =>
          way === 'child'
            ? run('refund', child, 1, { afterMs: hour, mustFinish: true }).then((outcome) => outcome.state)
            : step('refund', () => (++polls < 3 ? postpone({ afterMs: hour }) : 'succeeded'), {
                mustFinish: true,
              })
        const all = Promise.all([
          step('flight', () => reject({ code: 'SOLD_OUT' })),
          step('hotel', fail)
            .catch(refund)
            .then((end) => step('tell', ({ send }) => send(note, `refund ${end}`))),
        ])
        return state === 'failed' ? all : all.catch(() => 'sold out')
      }),
    )
    const job = await service.start()
    await service.bus.advance(5 * hour)
    expect([(await job.status()).state, service.notes]).toEqual([state, ['refund succeeded']])
  })

  it('takes a value with the fields of retry() or reject() for a value', async () => {
    const [fraud, later] = [
      { kind: 'reject', code: 'FRAUD' },
      { kind: 'retry', code: 'TOMORROW' },
    ]
    await using service = await open(
      kind,
      workflow(async ({ step }) => ({
        ...(await step('decide', () => fraud)),
        next: await step('plan', () => later),
      })),
    )
    expect(await (await service.start(0)).status()).toEqual(succeeded({ ...fraud, next: later }))
  })

  it('keeps its finished steps after a correction', async () => {
    await using service = await open(
      kind,
      workflow(async ({ step }, zip) => [
        await step('charge', () => zip),
        await step('ship', () => (zip === 0 ? reject({ code: 'BAD_ZIP' }) : zip)),
      ]),
    )
    const job = await service.start(0)
    expect((await service.act({ action: 'correct', id: job.id, body: '4' })).notes).toContainEqual(
      expect.objectContaining({ code: 'correctionKeepsSteps', count: 1 }),
    )
    await service.redrive('parent')
    expect(await job.status()).toEqual(succeeded([0, 4]))
  })

  it('counts the attempts of its message from the last finished step', async () => {
    const failed = new Set<string>()
    await using service = await open(
      kind,
      workflow(async ({ step }, n) => {
        for (const name of 'abcd') {
          await step(name, () => 1)
          if (n === 0 || failed.size < failed.add(name).size) await fail()
        }
      }),
    )
    const jobs = [await service.start(), await service.start(0)]
    await service.bus.advance(hour)
    expect(await Promise.all(jobs.map((job) => job.status()))).toMatchObject([
      { state: 'succeeded' },
      { state: 'failed' },
    ])
  })

  it.each(['step', 'transactionalStep'] as const)('ignores a %s that has timed out', async (method) => {
    const attempts: number[] = []
    await using service = await open(
      kind,
      workflow((context) =>
        (context[method] as typeof context.step)(
          'a',
          ({ signal, attempt }) => once(signal, 'abort').then(() => attempts.push(attempt)),
          { timeoutMs: 20 },
        ).catch(String),
      ),
    )
    const job = await service.start()
    await service.bus.advance(hour)
    expect([await job.status(), attempts]).toEqual([
      succeeded(expect.stringContaining('TimeoutError')),
      [1, 2],
    ])
  })

  it('has values and results as large as a message', async () => {
    const text = 'x'.repeat(4_000_000)
    await using service = await open(
      kind,
      workflow(({ step, run }, n) => (n === 0 ? step('a', () => text) : run('a', parent, 0))),
    )
    expect(JSON.stringify(await (await service.start()).status()).includes(text)).toBe(true)
  })

  it('lets a sleep and a child end while a step runs', async () => {
    const reminded = Promise.withResolvers<string>()
    await using data = await testStorage(kind)
    const handler = workflow(async ({ step, sleep, run }, n) => {
      if (n === 0) return 'reminded'
      const order = step('order', () => reminded.promise)
      await Promise.race([order, sleep('patience', 200)])
      reminded.resolve((await run('remind', parent, 0)).state)
      return order
    })
    await using bus = createBus({ storage: data.open(), handlers: [handler], logger })
    await bus.start()
    expect(await bus.jobOf(parent, (await bus.send(parent, 1)).id).wait({ timeoutMs: 25_000 })).toEqual(
      succeeded('succeeded'),
    )
  })

  it('does not wait for a sleep that has lost its race, although it awaits other work', async () => {
    await using data = await testStorage(kind)
    const handler = workflow(async ({ step, sleep }) => {
      await Promise.race([step('a', () => 1), sleep('deadline', hour)])
      return delay(300, 'done')
    })
    await using bus = createBus({ storage: data.open(), handlers: [handler], logger })
    await bus.start()
    expect(await bus.jobOf(parent, (await bus.send(parent, 1)).id).wait({ timeoutMs: 25_000 })).toEqual(
      succeeded('done'),
    )
  })
})

it('a step has its own backoff, and reports each failed attempt', async () => {
  const count = jest.fn()
  const handler = workflow(({ step }) =>
    step('a', fail, {
      maxAttempts: 3,
      backoff: { kind: 'fixed', initialDelayMs: hour, jitter: 'none' },
    }).catch(() => 'caught'),
  )
  await using service = await open('memory', handler, { telemetry: { ...noTelemetry, count } })
  const job = await service.start()
  await service.bus.advance(1.5 * hour)
  expect((await service.operations.message('inbox', job.id))?.steps).toMatchObject([
    { text: expect.stringContaining('failed with ERROR at attempt 2; waits until') },
  ])
  await service.bus.advance(hour)
  expect(service.bus.handlerErrors()).toMatchObject(
    ['retry', 'retry', 'deadLetter'].map((next, index) => ({ step: 'a', attempt: index + 1, next })),
  )
  expect(count.mock.calls.filter(([id]) => /processor\.failed/u.test(JSON.stringify(id)))).toHaveLength(3)
})

it("a step may take longer than the workflow's timeout", async () => {
  const handler = workflow(
    ({ step }) => step('a', ({ signal }) => delay(600, 'done', { signal }), { timeoutMs: hour }),
    { timeoutMs: 300, maxAttempts: 10 },
  )
  await using service = await open('memory', handler)
  const job = await service.start()
  await service.bus.advance(hour)
  expect(await job.status()).toEqual(succeeded('done'))
})

it('a name can be used again after a final failure, and later runs take the same path', async () => {
  let calls = 0
  await using service = await open(
    'memory',
    workflow(async ({ step, sleep }) => {
      let failures = 0
      while (await step('a', () => (++calls < 3 ? reject({ code: 'NO' }) : false)).catch(() => true))
        failures += 1
      return sleep('nap', 1000).then(() => [failures, calls])
    }),
  )
  const job = await service.start()
  await service.bus.advance(hour)
  expect(await job.status()).toEqual(succeeded([2, 3]))
})

it.each([
  [1, 'succeeded', ['mailed']],
  [2, 'failed', []],
])('a step that is not awaited and fails %i times is not dropped', async (failures, state, notes) => {
  await using service = await open(
    'memory',
    workflow(({ step }) =>
      Promise.resolve(
        void step('mail', ({ attempt, send }) => (attempt <= failures ? fail() : send(note, 'mailed'))),
      ),
    ),
  )
  const job = await service.start()
  await service.bus.advance(hour)
  expect([(await job.status()).state, service.notes]).toEqual([state, notes])
})

it('a step that polls without end does not hold up a workflow that has given up on it', async () => {
  await using service = await open(
    'memory',
    workflow(({ step, sleep }) =>
      Promise.race([
        step('poll', () => postpone({ afterMs: hour / 6 })),
        sleep('deadline', hour).then(() => 'late'),
      ]),
    ),
  )
  const job = await service.start()
  await service.bus.advance(2 * hour)
  expect(await job.status()).toEqual(succeeded('late'))
})

it.each([
  [{}, 2],
  [{ mustFinish: false }, 0],
])(
  'a race ends after an earlier failure, and the log names each job that drops a child (%j)',
  async (options, count) => {
    const warn = jest.fn()
    const handler = workflow(async ({ step, run, sleep }) => {
      await step('optional', () => reject({ code: 'NO' })).catch(String)
      return Promise.race([run('hangs', child, 0, options), sleep('deadline', hour).then(() => 'late')])
    })
    await using service = await open('memory', handler, { logger: { ...logger, warn } })
    const jobs = [await service.start(), await service.start()]
    await service.bus.advance(hour + 1000)
    for (const job of jobs) expect(await job.status()).toEqual(succeeded('late'))
    expect(warn.mock.calls.filter(([text]) => String(text).includes('mustFinish'))).toHaveLength(count)
  },
)

it('a failed workflow gives up on a step that polls without end, and names it', async () => {
  await using service = await open(
    'memory',
    workflow(({ step }) =>
      Promise.all([step('poll', () => postpone({ afterMs: hour / 6 })), step('other', fail)]),
    ),
  )
  await service.start()
  await service.bus.advance(2 * hour)
  expect(await service.bus.deadLetters()).toMatchObject([
    { error: expect.stringContaining('"poll" of another branch is unfinished') },
  ])
})

it('a retried step repeats a send of the bus, but not one of its own', async () => {
  await using service = await open(
    'memory',
    workflow(({ step }): Promise<unknown> =>
      step('a', async ({ send, attempt }) => {
        await Promise.all([send(note, 'own'), service.bus.send(note, 'bus')])
        return attempt === 1 && retry({ code: 'AGAIN' })
      }),
    ),
  )
  await service.start()
  await service.bus.advance(hour)
  expect(service.notes.sort()).toEqual(['bus', 'bus', 'own'])
})

it('a step moves its timer after a postpone', async () => {
  let polls = 0
  await using service = await open(
    'memory',
    workflow(({ step }) =>
      step('poll', async ({ schedule, cancel }) => {
        await schedule(note, 'alarm', { key: 'k', afterMs: hour })
        return ++polls < 4 ? postpone({ afterMs: hour / 2 }) : cancel(note, { key: 'k' })
      }),
    ),
  )
  const job = await service.start()
  await service.bus.advance(2 * hour)
  expect([await job.status(), service.notes]).toEqual([succeeded('cancelled'), []])
})

it('a race keeps its winner if the write of the loser is answered first', async () => {
  const winners = new Set<string>()
  const handler = workflow(async ({ step, sleep }) => {
    winners.add(await Promise.race(['a', 'b'].map((name) => step(name, () => name))))
    await sleep('nap', 100)
  })
  await using bus = createBus({ storage: memoryStorage(), handlers: [handler], logger })
  const { steps } = bus.storage.inbox
  const plain = { ...steps }
  steps.save = (lease, step) => delay(step.name === 'a' ? 50 : 0).then(() => plain.save(lease, step))
  await bus.start()
  await bus.jobOf(parent, (await bus.send(parent, 1)).id).wait({ timeoutMs: 25_000 })
  expect([...winners]).toEqual(['a'])
})

it.each<[string, (transaction: PostgresTransaction) => Promise<unknown>, string]>([
  ['loses its connection', (one) => one.query('select pg_terminate_backend(pg_backend_pid())'), 'done'],
  [
    'meets the open transaction of a frozen process',
    () => Promise.reject(new DuplicateInFlightError('open', [])),
    'done',
  ],
  [
    'violates a deferred constraint',
    (one) => one.query('create table t (n int unique initially deferred); insert into t values (1), (1)'),
    '23505',
  ],
])('the only attempt of a transactional step %s', async (_, fault, result) => {
  const faults = [fault]
  await using service = await open(
    'PostgreSQL',
    workflow(({ transactionalStep }) =>
      transactionalStep(
        'a',
        async ({ transaction }) => {
          await faults.pop()?.(transaction as PostgresTransaction)
        },
        { maxAttempts: 1 },
      ).then(
        () => 'done',
        (error: unknown) => (error as StepError).code,
      ),
    ),
  )
  const job = await service.start()
  await service.bus.advance(hour)
  expect(await job.status()).toEqual(succeeded(result))
})

it.each<[string, Flow]>([
  ['maxAttempts', ({ step }) => step('a', Date.now, { maxAttempts: 0 })],
  ['mustFinish', ({ run }) => run('a', child, 1, { mustFinish: 'yes' as never })],
  ['retries', ({ step }) => step('a', Date.now, { retries: 3 } as never)],
  ['key of each child', ({ runAll }) => runAll('a', child, [1, 2], { key: 'same' })],
  ['timeoutMs', ({ run }) => run('a', child, 1, { timeoutMs: '1h' as never })],
  ['timeoutMs', ({ receive }) => receive('a', note, undefined as never)],
  ['a contract', ({ receive }) => receive('a', 'note' as never, { timeoutMs: 1 })],
  [
    'one wait for note',
    ({ receive }) => Promise.all(['a', 'b'].map((name) => receive(name, note, { timeoutMs: hour }))),
  ],
])('a wrong call makes a dead letter that mentions %s, even if it is caught', async (text, flow) => {
  await using service = await open(
    'memory',
    workflow((context, n) => flow(context, n).catch(() => 'caught')),
  )
  await service.start()
  expect(await service.bus.deadLetters()).toMatchObject([
    { attempts: 1, error: expect.stringContaining(text) },
  ])
})
