import { once } from 'node:events'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import {
  DuplicateInFlightError,
  postpone,
  reject,
  retry,
  silentLogger as logger,
  StoreUnavailableError,
} from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import {
  child,
  hour,
  note,
  open,
  parent,
  succeeded,
  workflow,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

function failing(times: number) {
  let calls = 0
  return jest.fn(() => {
    if (++calls <= times) throw Object.assign(new RangeError('no'), { code: 'DECLINED' })
    return 'done'
  })
}

describe.each(storageKinds)('a failed step in %s', (kind) => {
  it('with a child keeps its place in a race after a redrive', async () => {
    const mail = failing(2)
    await using service = await open(kind, async ({ step, sleep, run }) => {
      const winner = await Promise.race([
        run('a', child, -1).catch(() => ({ state: 'failed' })),
        sleep('deadline', hour),
      ])
      await sleep('nap', 2 * hour)
      await step('mail', mail)
      await sleep('rest', 1000)
      return winner?.state ?? 'late'
    })
    const job = await service.start()
    await service.bus.advance(3 * hour)
    await service.redrive('parent')
    await service.bus.advance(hour)
    expect(await job.status()).toEqual(succeeded('failed'))
  })

  it.each([
    ['step', {}, 0],
    ['step', {}, 1],
    ['transactionalStep', { sendKey: 'hold' }, 0],
  ] as const)(
    'sets a timer again that a later %s has cancelled (%j, %d outages)',
    async (method, marks, outages) => {
      const charge = failing(1)
      await using service = await open(kind, ({ step, [method]: undo, attempt }) =>
        step('hold', async ({ schedule }) => {
          await schedule(note, 'kept', { key: 'other', afterMs: 0 })
          await schedule(note, 'expired', { key: 'k', afterMs: hour, ...marks })
          charge()
        }).catch(async () => {
          await undo('release', async ({ cancel }) => {
            if (attempt <= outages) throw new Error('down')
            await cancel(note, { key: 'k' })
          })
          return retry({ code: 'AGAIN' })
        }),
      )
      await service.start()
      await service.bus.advance(hour / 2)
      await service.redrive('parent')
      await service.bus.advance(2 * hour)
      expect(service.notes).toEqual(['kept', 'expired'])
    },
  )

  it.each([
    [reject({ code: 'DECLINED' }), 'failed', []],
    [retry({ code: 'AGAIN' }), 'succeeded', ['attempt 2']],
    [postpone({ afterMs: 1000 }), 'succeeded', ['attempt 1']],
  ])('that returns %j rolls back, and ends the run with it', async (result, state, notes) => {
    const results = [result]
    await using service = await open(kind, ({ transactionalStep }) =>
      transactionalStep('a', ({ send, attempt }) =>
        send(note, `attempt ${String(attempt)}`).then(() => results.pop()),
      ).then(() => 'shipped'),
    )
    const job = await service.start()
    await service.bus.advance(hour)
    expect([(await job.status()).state, service.notes]).toEqual([state, notes])
  })
})

it('a short outage after the work of a step does not repeat it', async () => {
  await using data = await testStorage('memory')
  const handlers = [workflow(({ step }) => step('charge', ({ attempt }) => attempt))]
  await using bus = createBus({ storage: data.open(), logger, handlers })
  const { steps } = bus.storage.inbox
  const save = jest.spyOn(steps, 'save').mockRejectedValueOnce(new StoreUnavailableError('down'))
  await bus.start()
  const { id } = await bus.send(parent, 1)
  expect(await bus.jobOf(parent, id).wait({ timeoutMs: 20_000 })).toEqual(succeeded(1))
  expect(save).toHaveBeenCalledTimes(2)
})

it.each([
  ['step', new StoreUnavailableError('down')],
  ['transactionalStep', Object.assign(new Error('deadlock'), { code: '40P01', severity: 'ERROR' })],
  ['transactionalStep', new DuplicateInFlightError('open', [])],
  ['run', new Error('from middleware')],
] as const)('a %s that is interrupted runs again, and is not compensated', async (method, error) => {
  const compensate = jest.fn()
  let sends = 0
  await using service = await open(
    'memory',
    (context) =>
      (method === 'run'
        ? context.run('a', child, 1)
        : context[method]('a', ({ send }) => send(child, 1))
      ).then(() => 'done', compensate),
    {
      sendMiddleware: [
        ({ contract }, next) => (contract.name === 'child' && ++sends === 1 ? Promise.reject(error) : next()),
      ],
    },
  )
  const job = await service.start()
  await service.bus.advance(hour)
  expect(await job.status()).toEqual(succeeded('done'))
  expect(compensate).not.toHaveBeenCalled()
})

it.each([
  ['AbortError', true],
  ['Error', true],
  ['Error', false],
])('an %s of a step in a stop uses no catch or attempt (awaited: %s)', async (name, isAwaited) => {
  await using data = await testStorage('memory')
  const started = Promise.withResolvers<undefined>()
  let calls = 0
  const handlers = [
    workflow(async ({ step, attempt }) => {
      const work = step('a', async ({ stopping }) => {
        started.resolve(undefined)
        if (++calls === 1) await once(stopping, 'abort')
        if (stopping.aborted) throw Object.assign(new Error('no'), { name })
        return attempt
      })
      return isAwaited ? work.catch(() => 'given up') : attempt
    }),
  ]
  await using first = createBus({ storage: data.open(), logger, handlers })
  await first.start()
  const { id } = await first.send(parent, 1)
  await started.promise
  await first.stop()
  await using second = createBus({ storage: data.open(), logger, handlers })
  await second.start()
  expect(await second.jobOf(parent, id).wait({ timeoutMs: 20_000 })).toEqual(succeeded(1))
})

it('a deadline that is not awaited yet does not suspend the handler', async () => {
  await using service = await open('memory', async ({ sleep, run }) => {
    const deadline = sleep('deadline', hour)
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate)
    return Promise.race([run('a', child, 1), deadline])
  })
  expect(await (await service.start()).status()).toMatchObject(succeeded(succeeded(2)))
})

it('a step that comes after the suspension of its handler logs a warning', async () => {
  const warn = jest.fn()
  const read = Promise.withResolvers<undefined>()
  await using service = await open(
    'memory',
    ({ sleep, run }) => Promise.race([read.promise.then(() => run('a', child, 1)), sleep('deadline', hour)]),
    { logger: { ...logger, warn } },
  )
  await service.start()
  read.resolve(undefined)
  await read.promise
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('outside a step'), { contractName: 'parent' })
})

const terminate = 'select pg_terminate_backend(pg_backend_pid())'
it('a step that loses a transaction of another bus reaches its catch', async () => {
  await using data = await testStorage('PostgreSQL')
  await using other = createBus({ storage: data.open(), logger, sends: [note] })
  await using service = await open('memory', ({ step }) =>
    step('price', async () => {
      await other.transaction((transaction) => (transaction as PostgresTransaction).query(terminate))
    }).catch(() => 'list price'),
  )
  const job = await service.start()
  await service.bus.advance(hour)
  expect(await job.status()).toEqual(succeeded('list price'))
})
