/* A workflow for orders, and the changes that a release can make to it. */
import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { defineWorkflow, isStepError, type WorkflowContext, type StepContext } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, postpone, reject } from '@litebus/core'
import { z } from 'zod'

export const [hour, day] = [3_600_000, 86_400_000]

/** Where a job is when the release is deployed. Each job has its position as the id of its order. */
export const positions = [
  'not started',
  'in a first attempt',
  'between steps',
  'retrying',
  'dead letter',
  'sleeping',
  'sleeping, signal stored',
  'waiting for a signal',
  'waiting for a child',
  'in a race',
  'in a cleanup',
] as const

/** The systems around the service. */
export class World {
  /** The effects for each order. */
  readonly ledger = new Map<string, { readonly text: string; readonly at: number }[]>()
  /** The order of each job whose charge is about to be stored. */
  readonly charging = new Map<string, string>()
  readonly #keys = new Set<string>()
  /** While this is true, the systems fail or stall, so that each job stays in its position. */
  isSetUp = true
  calls = 0

  /** Like a payment provider, it ignores a key that it knows. */
  effect(order: string, text: string, key: string, at: Date): void {
    this.calls++
    if (!this.#keys.has(key + text))
      this.ledger.set(order, [...(this.ledger.get(order) ?? []), { text, at: Number(at) }])
    this.#keys.add(key + text)
  }
}

interface Order {
  readonly id: string
  readonly total: number
  readonly items: readonly string[]
}

const returned = defineContract<string>({ name: 'returned', version: 1 })
const childOf = (name: string) => defineJob<string, string>({ name, version: 1 })
const [ship, dispatch, mail] = [childOf('ship'), childOf('dispatch'), childOf('mail')]

/** The contracts and handlers before or after a change. */
export function releaseOf(change: string, isNew: boolean, world: World) {
  const is = (...names: string[]) => isNew && names.includes(change)
  const order = defineJob<Order, string>({
    name: 'order',
    version: is('new version with upcaster', 'new version without upcaster') ? 2 : 1,
    schema: z.object({
      ...{ id: z.string(), total: z.number(), items: z.array(z.string()) },
      ...(is('required payload field') && { currency: z.string() }),
      ...(is('optional payload field') && { note: z.string().default('') }),
    }),
    ...(is('new version with upcaster') && { upcast: { 1: (old: unknown) => old } }),
  })
  const approved = defineContract<{ by: string }>({
    name: is('rename the signal contract') ? 'confirmed' : 'approved',
    version: 1,
    schema: z.object({ by: z.string(), ...(is('stricter signal schema') && { role: z.string() }) }),
  })

  async function handle({ id, total, items }: Order, context: WorkflowContext): Promise<string> {
    const { step, transactionalStep, sleep, receive, run } = context
    const guarded = (name: string) => is(name) && context.revision >= 2
    const effect = (text: string, { stepId, now }: StepContext) => {
      world.effect(id, text, stepId, now())
    }
    const act = (name: string, text = name, options = {}) => step(name, effect.bind(undefined, text), options)
    const isRenamed =
      is('rename charge', 'rename charge, onChange wait', 'drop a guard early') || guarded('guarded rename')
    const charge = () =>
      step(isRenamed ? 'bill card' : 'charge', (own): Record<string, { id: string }> => {
        effect('charge', own)
        if (world.isSetUp) world.charging.set(context.messageId, id)
        if (world.isSetUp && id === 'retrying') throw new Error('the answer was lost')
        const hasNewShape = is(
          'new value shape, read in the function',
          'new value shape, read in a later step',
        )
        return { [hasNewShape ? 'receipt' : 'payment']: { id: 'r1' } }
      })
    const reserve = () =>
      transactionalStep('reserve', (own) => {
        effect('reserve', { ...own, stepId: randomUUID() })
      })
    const pay = async () => {
      if (is('swap two steps')) return charge().then(async (paid) => (await reserve(), paid))
      if (is('make sequential steps parallel')) return (await Promise.all([reserve(), charge()]))[1]
      await (is('refactor into helpers') ? Promise.resolve().then(reserve) : reserve())
      if (is('insert before charge') || guarded('guarded insert')) await act('fraud check')
      if (total > (is('widen a condition') ? 50 : 100)) await act('review')
      return charge()
    }
    const pack = async () => {
      const size = is('change the batch size of a loop') ? 3 : 2
      for (let page = 0; page * size < items.length; page++)
        await step(`pack ${String(page)}`, (own) => {
          if (world.isSetUp && id === 'dead letter' && page === 1) return reject({ code: 'DOWN' })
          for (const item of items.slice(page * size, (page + 1) * size)) effect(`pack ${item}`, own)
          return 'packed'
        })
      for (const [index, item] of items.slice(0, 2).entries())
        await act(`tag ${is('name loop steps by index') ? String(index) : item}`, `tag ${item}`)
    }
    const prepare = async () => {
      const isRemoved = is('remove a step', 'remove a step, onChange wait', 'move a step past the sleep')
      if (is('turn a step into a child')) await run('confirm', mail, id)
      else if (!isRemoved && !guarded('guarded removal')) await act('confirm')
      if (!is('remove the sleep'))
        await sleep(
          is('rename the sleep') ? 'cooling off' : 'cooling',
          id.startsWith('sleeping') ? 2 * day : 0,
        )
      if (is('move a step past the sleep')) await act('confirm')
      if (is('insert after the sleep')) await act('check address')
      const label = () => act(is('rename a parallel step') ? 'print label' : 'label', 'label')
      if (is('make parallel steps sequential')) await act('invoice').then(label)
      else
        await Promise.all([act('invoice'), label(), ...(is('add a parallel branch') ? [act('customs')] : [])])
    }

    if (is('await a lookup outside steps')) await setTimeout(5)
    try {
      const paid = await pay()
      const receipt = paid[is('new value shape, read in the function') ? 'receipt' : 'payment']
      if (receipt === undefined && !is('new value shape, read in a later step'))
        throw new TypeError('no receipt')
      await act('book')
      await pack()
      await prepare()
      const answer = await receive(is('rename the receive') ? 'confirmation' : 'approval', approved, {
        timeoutMs: 7 * day,
      })
      if (answer.state !== 'received') return 'expired'
      await run(
        is('rename the child step') ? 'shipment' : 'shipping',
        is('replace the child contract') ? dispatch : ship,
        id,
      )
      if (is('split a step')) await act('thank by mail', 'thank').then(() => act('ask for a rating'))
      else await act(is('rename a late step') ? 'say thanks' : 'thank', 'thank')
      await Promise.race([
        sleep(is('rename the sleep of a race') ? 'grace' : 'return period', 14 * day),
        receive('return', returned, { timeoutMs: 99 * day }),
      ])
      await act(
        'close',
        `close ${String((is('new value shape, read in a later step') ? paid['receipt'] : receipt)?.id)}`,
      )
      if (is('append a step')) await act('archive')
      return 'done'
    } catch (error) {
      if (!isStepError(error, 'JOB_CANCELLED')) throw error
      await act(is('rename a cleanup step') ? 'pay back' : 'refund', 'refund', { mustFinish: true })
      await step(
        'release',
        (own) => (world.isSetUp ? postpone({ afterMs: hour }) : (effect('release', own), 'released')),
        { mustFinish: true },
      )
      throw error
    }
  }

  const isGuarded = change.startsWith('guarded')
  const hasRevision =
    change === 'lower the revision' ? !isNew : isNew && (isGuarded || change === 'drop a guard early')
  const workflow = defineWorkflow({
    contract: order,
    handle,
    onCancel: 'throw',
    ...(!isGuarded && !change.endsWith('onChange wait') && { onChange: 'warn' }),
    backoff: {
      kind: 'fixed',
      initialDelayMs: is('change an option') ? 2 * hour : hour,
      maxDelayMs: 2 * hour,
      jitter: 'none',
    },
    ...(hasRevision && { revision: 2 }),
    ...(is('rename the handler') && { name: 'checkout' }),
  })
  const children = [ship, dispatch, mail].map((contract) =>
    defineHandler({
      contract,
      handle(id, { messageId, now }) {
        if (world.isSetUp && id === 'waiting for a child' && contract !== mail)
          return postpone({ afterMs: 10 * hour })
        world.effect(id, contract === mail ? 'confirm' : 'ship', messageId, now())
        return 'ok'
      },
    }),
  )
  const plain = defineHandler({ contract: order, handle: () => (world.calls++, 'done') })
  const own = is('remove the handler') ? [] : [is('replace by a plain handler') ? plain : workflow]
  return { order, approved, handlers: [...own, ...children] }
}
