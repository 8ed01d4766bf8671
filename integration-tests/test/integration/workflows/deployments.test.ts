import { randomBytes, randomUUID } from 'node:crypto'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, sendSignal } from '@litebus/bus'
import {
  defineBatchHandler,
  defineHandler,
  defineTransactionalHandler,
  silentLogger as logger,
} from '@litebus/core'
import {
  child,
  hour,
  note,
  open,
  parent,
  succeeded,
  workflow,
  type Options,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage, type StorageKind } from '../../../support/storages/tested-storages.ts'

const doubling = defineHandler({ contract: child, group: 'children', handle: (n) => 2 * n })

/** Each release does its due work, and runs until the next one. */
async function deployments(kind: StorageKind) {
  const scope = new AsyncDisposableStack()
  const data = scope.use(await testStorage(kind))
  const web = scope.use(
    createBus({
      storage: data.open(),
      handlers: [workflow(() => Promise.resolve())],
      sendOnly: true,
      logger,
    }),
  )
  const { id } = await web.send(parent, 1)
  let current: { stop(): Promise<unknown> } | undefined
  return Object.assign(scope, {
    signal: (contract = note) => sendSignal(web, contract, 'go', { job: parent, id }),
    outcome: () => web.jobOf(parent, id).wait({ timeoutMs: 25_000 }),
    async deploy(options: Options) {
      await current?.stop()
      const bus = scope.use(createBus({ storage: data.open(), logger, ...options }))
      current = bus
      await bus.drain()
      return bus
    },
  })
}

const charging = (charge: () => number, group = 'default') =>
  workflow(
    async ({ step, receive }) => [
      await step('charge', charge),
      (await receive('go', note, { timeoutMs: hour })).state,
    ],
    { group },
  )

describe.each(storageKinds)('in %s', (kind) => {
  it.each([
    ['plain', defineHandler],
    ['transactional', defineTransactionalHandler],
  ])('a %s handler leaves a message with steps to its workflow', async (_, define) => {
    const [charge, warn] = [jest.fn(() => 1), jest.fn()]
    await using service = await deployments(kind)
    await service.deploy({ handlers: [charging(charge)] })
    const bus = await service.deploy({
      handlers: [(define as typeof defineHandler)({ contract: parent, handle: charge })],
      logger: { ...logger, warn },
    })
    await service.signal()
    await bus.drain()
    expect(JSON.stringify(warn.mock.calls)).toContain('HANDLER_WITHOUT_STEPS')
    await service.deploy({ handlers: [charging(charge)] })
    expect([await service.outcome(), charge.mock.calls.length]).toEqual([succeeded([1, 'received']), 1])
  })

  it('a signal follows its workflow to another group', async () => {
    await using service = await deployments(kind)
    await service.deploy({ handlers: [charging(() => 1)] })
    const bus = await service.deploy({
      handlers: [charging(() => 2, 'moved')],
      groups: { moved: { movedFrom: 'default' } },
    })
    await service.signal()
    await bus.drain()
    expect([await service.outcome(), await service.signal()]).toEqual([
      succeeded([1, 'received']),
      'alreadyEnded',
    ])
  })

  it('the earlier signal wins a race that is decided after a downtime', async () => {
    const other = { ...note, name: 'other' }
    const handlers = [
      workflow(({ receive }) =>
        Promise.race(
          [note, other].map((one) => receive(one.name, one, { timeoutMs: hour }).then(() => one.name)),
        ),
      ),
    ]
    await using service = await deployments(kind)
    await (await service.deploy({ handlers })).stop()
    for (const one of [other, note]) await service.signal(one)
    await service.deploy({ handlers })
    expect(await service.outcome()).toEqual(succeeded('other'))
  })
})

it.each(['result', 'signal'])('a workflow waits for a release that can read a newer %s', async (what) => {
  const warn = jest.fn()
  const newer = <T>(contract: T) => ({ ...contract, version: 2, upcast: { 1: (old: unknown) => old } })
  const release = (job: typeof child, signal: typeof note): Options => ({
    logger: { ...logger, warn },
    handlers: [
      { ...doubling, group: 'default', contract: newer(child) },
      workflow(async ({ run, receive }) => {
        await (what === 'result' ? run('a', job, 1) : receive('a', signal, { timeoutMs: hour }))
        return job.version
      }),
    ],
    sends: [job],
  })
  await using service = await deployments('memory')
  await service.signal(newer(note))
  await service.deploy(release(child, note))
  expect(JSON.stringify(warn.mock.calls)).toContain('cannot read version 2')
  await service.deploy(release(newer(child), newer(note)))
  expect(await service.outcome()).toEqual(succeeded(2))
})

it('steps that need a missing key are reported like a payload that does', async () => {
  const warn = jest.fn()
  const withKey = (key: string): Options => ({
    handlers: [charging(() => 1)],
    logger: { ...logger, warn },
    encryption: { currentKey: key, identityKey: key, keys: { [key]: randomBytes(32).toString('base64') } },
  })
  await using service = await deployments('memory')
  await service.deploy(withKey('lost'))
  const bus = await service.deploy(withKey('new'))
  await service.signal()
  await bus.drain()
  expect(warn).toHaveBeenCalledWith('messages wait for an encryption key', expect.anything())
})

it('a batch runs without the messages that have steps', async () => {
  const handled: string[] = []
  await using service = await open('memory', () => Promise.resolve(), {
    handlers: [
      defineBatchHandler({
        contract: note,
        handle: (items) => void handled.push(...items.map(({ message }) => message)),
      }),
    ],
  })
  const { inbox } = service.bus.storage
  for (const text of ['begun', 'a', 'b']) await service.bus.send(note, text)
  for (const { lease } of (await inbox.lease({ owner: 'other', limit: 1, leaseMs: hour, maxAttempts: 10 }))
    .envelopes) {
    await inbox.steps.save(lease, { name: 'a', kind: 'step', position: 1, startedAt: 0, writer: 'workflow' })
    await inbox.release([lease])
  }
  await service.bus.runUntilIdle()
  expect(handled.sort()).toEqual(['a', 'b'])
})

it('a wrapper that drops the options of a workflow fails its messages, instead of being kept from them', async () => {
  const { handle } = workflow(({ sleep }) => sleep('nap', 1000))
  await using service = await open('memory', defineHandler({ contract: parent, maxAttempts: 1, handle }))
  const job = await service.start()
  await service.bus.advance(hour)
  expect(await job.status()).toMatchObject({ state: 'failed' })
})

it.each([
  [{}, [1, 2], [3, 1, 2]],
  [{ key: (n: number) => String(n % 10) }, [1, 2], [3, 11, 12]],
])(
  'after a restore, children keep their ids although the list has changed (%#)',
  async (options, before, after) => {
    const messageId = randomUUID()
    const idsOf = async (list: number[]) => {
      await using service = await open(
        'memory',
        workflow(({ runAll }) => runAll('bills', child, list, options)),
      )
      return (await (await service.start(1, { messageId })).steps())[0]?.children ?? []
    }
    expect(await idsOf(after)).toEqual([expect.any(String), ...(await idsOf(before))])
  },
)
