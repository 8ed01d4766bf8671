import { describe, expect, it } from '@jest/globals'
import { defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject } from '@litebus/core'
import {
  createOperations,
  RefusedActionError,
  type ActionResult,
  type MessageSelection,
} from '@litebus/operations'
import { by } from '../../../support/operations/in-memory.ts'
import { operatedBus } from '../../../support/operations/operated-bus.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'
import { storageKinds, type StorageKind } from '../../../support/storages/tested-storages.ts'
import { rerunsOf, signalsOf } from '../../../support/operations/one-action.ts'
import { sentencesOf } from '../../../support/operations/notes.ts'

const hour = 3_600_000
const order = defineJob<string>({ name: 'order', version: 1 })
const mail = defineJob<string>({ name: 'mail', version: 1 })
const paid = defineContract<number>({ name: 'paid', version: 1 })
const fates = ['succeeds', 'fails', 'retries', 'sleeps', 'receives'] as const

/** The payload says where a message ends up. */
async function open(kind: StorageKind, more = {}) {
  const provider = { isUp: false, calls: 0 }
  const call = (fate: string) => {
    provider.calls += 1
    if (fate === 'retries' && !provider.isUp) throw new Error('answered 503')
    return fate === 'fails' ? reject({ code: 'DECLINED' }) : undefined
  }
  const backoff = { initialDelayMs: hour }
  const handlers = [
    defineHandler({ contract: mail, backoff, handle: call }),
    defineWorkflow({
      contract: order,
      backoff,
      onCancel: 'stop',
      async handle(fate, { step, sleep, receive }) {
        await step('reserve', () => 1)
        await step('charge', () => call(fate))
        if (fate === 'sleeps') await sleep('rest', hour)
        if (fate === 'receives') await receive('payment', paid, { timeoutMs: hour })
      },
    }),
  ]
  const bus = await operatedBus(kind, { handlers, ...more })
  const list = async (selection: MessageSelection) =>
    (await bus.operations.messages(selection)).items.map(({ message }) => message.id)
  return { ...bus, provider, list }
}

type Bus = Awaited<ReturnType<typeof open>>
const signal = { signal: 'paid', version: 1, body: '1' }
const actions: Record<string, (bus: Bus, selection: MessageSelection) => Promise<ActionResult>> = {
  cancel: ({ operations }, selection) => operations.act({ action: 'cancel', ...selection }, by),
  runNow: ({ operations }, selection) => operations.act({ action: 'runNow', ...selection }, by),
  purge: ({ operations }, selection) => operations.act({ action: 'purge', ...selection }, by),
  signal: ({ options }, selection) => signalsOf(options).act({ ...selection, ...signal }, by),
  rerun: ({ reruns }, selection) => reruns.act({ ...selection, sends: [] }, by),
  stepRerun: ({ options }, selection) => rerunsOf(options).act({ ...selection, fromStep: 'charge' }, by),
}

const messages = fc.array(
  fc.record({
    contract: fc.constantFrom(order, order, mail),
    fate: fc.constantFrom(...fates),
    tenantId: fc.constantFrom('a', 'b'),
  }),
  { minLength: 6, maxLength: 10 },
)
const sometimes = <T>(...values: T[]) => fc.option(fc.constantFrom(...values), { nil: undefined, freq: 2 })
/** Without a state or ids, a rerun also selects the finished messages, which a list leaves out. */
const selections = fc.record({
  state: fc.constantFrom('awaiting', 'awaiting', 'retryScheduled', 'parked', 'succeeded', 'byIds'),
  tenant: sometimes('a'),
  more: fc.constantFrom<MessageSelection[]>(
    {},
    {},
    { error: '503' },
    { error: 'DECLINED' },
    { error: '503', activity: 'retry' },
    { step: 'charge' },
    { step: 'payment' },
    { before: new Date(0) },
    { from: new Date(0) },
  ),
})

describe.each(storageKinds)('one selection in %s', (kind) => {
  describeSeeds((seed) => {
    it.each(Object.entries(actions))('%s changes what is listed, or names what it leaves out', (_, act) =>
      fc.assert(
        fc.property(messages, selections, async (all, { state, tenant, more }) => {
          await using bus = await open(kind)
          const ids: string[] = []
          for (const { contract, fate, tenantId } of all)
            ids.push((await bus.send(contract, fate, { tenantId })).id)
          await bus.runUntilIdle()
          const selection = {
            group: 'default',
            ...(tenant !== undefined && { tenant }),
            ...(state === 'byIds' ? { ids } : { state }),
            ...more,
          }
          const listed = await bus.list(selection)

          const { count, omitted } = await act(bus, selection).catch((error: unknown) => {
            if (!(error instanceof RefusedActionError)) throw error
            // A refusal leaves out everything.
            return { count: 0, omitted: [{ count: listed.length }] }
          })

          const audited = (await bus.operations.auditTrail()).items
          const changed = audited.flatMap((entry) => ('messageIds' in entry ? entry.messageIds : []))
          const unchanged = omitted.reduce((sum, note) => sum + (note.count ?? 0), 0)
          expect(listed).toEqual(expect.arrayContaining(changed))
          expect([count, count + unchanged]).toEqual([changed.length, listed.length])
        }),
        { numRuns: kind === 'memory' ? 80 : 3, seed },
      ),
    )
  })

  it('finds the error of a step in its backoff, and changes such a workflow only on request', async () => {
    await using bus = await open(kind, { encryption })
    const ids = [(await bus.deliver(order, 'retries')).id, (await bus.deliver(mail, 'retries')).id]
    await bus.deliver(order, 'sleeps')
    const { operations, options, provider, list } = bus
    const hidden = createOperations({ ...options, hideErrorTexts: true })
    expect([await list({ error: '503' }), (await operations.overview()).retryingSteps]).toEqual([ids, 1])
    expect((await hidden.messages({ error: '503' })).items).toEqual([])
    expect(JSON.stringify(await hidden.messages({ activity: 'retry' }))).not.toContain('answered')
    for (const selection of [{ error: '503' }, { state: 'retryScheduled' }] as const)
      expect((await operations.preview({ action: 'purge', ...selection })).count).toBe(1)

    Object.assign(provider, { isUp: true, calls: 0 })
    await operations.act({ action: 'runNow', contract: 'order' }, by)
    await bus.runUntilIdle()
    expect([provider.calls, await list({ contract: 'order', state: 'succeeded' })]).toEqual([1, [ids[0]]])
  })

  it('names the finished steps that a cancellation leaves in place', async () => {
    await using bus = await open(kind)
    for (const fate of ['sleeps', 'retries']) await bus.deliver(order, fate)
    expect(sentencesOf(await bus.operations.preview({ action: 'cancel', contract: 'order' }))).toContainEqual(
      expect.stringContaining('run no cleanup: "reserve" (2), "charge" (1).'),
    )
  })

  it('sends no second signal to a wait, and goes on to the others within its limit', async () => {
    await using bus = await open(kind)
    const [{ id }] = [await bus.deliver(order, 'receives'), await bus.deliver(order, 'receives')]
    const signals = signalsOf(bus.options)
    const send = async () => (await signals.act({ contract: 'order', ...signal }, { ...by, limit: 1 })).count
    expect([await send(), await send(), await send()]).toEqual([1, 1, 0])
    await bus.runUntilIdle()
    expect(await sendSignal(bus, paid, 1, { job: order, id })).toBe('alreadyEnded')
    await expect(signals.preview({ step: 'payment', ...signal })).rejects.toThrow(
      'expected ids, a group or a contract',
    )
  })

  it('names the position of a syntax error in a signal, also with its contract', async () => {
    await using bus = await open(kind)
    const { id } = await bus.deliver(order, 'receives')
    await expect(
      signalsOf({ ...bus.options, contracts: [paid] }).preview({
        id,
        signal: 'paid',
        body: '{\n"a":1,}',
      }),
    ).rejects.toMatchObject({ code: 'PAYLOAD_INVALID', message: expect.stringContaining('line 2, column 7') })
  })
})
