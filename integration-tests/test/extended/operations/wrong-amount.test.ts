import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { commandsOf } from '../../../support/operations/runbook.ts'
import { openShop } from '../../../support/operations/shop.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const waiting = 'step packing: waits for a signal'

describe.each(['refuses', 'returns its first answer'] as const)(
  'with a provider that %s if a known key has another amount,',
  (onChange) => {
    /** A faulty release charges ten times the price. Its fix is deployed when this returns. */
    async function overcharge(...orders: string[]) {
      const shop = await openShop(databaseKind, onChange)
      await shop.place('earlier', waiting)
      shop.price.cents = 1000
      for (const order of orders) {
        await shop.place(order, waiting)
        if (order.startsWith('waiting')) continue
        await (order === 'withdrawn' ? shop.withdraw(order) : shop.pack(order))
        await shop.reach(order, order === 'withdrawn' ? 'cancelled' : 'succeeded')
      }
      shop.price.cents = 100
      return shop
    }

    test('the repair of the manual leaves each order with one right charge, and its stock as it was', async () => {
      const orders = ['shipped-1', 'shipped-2', 'waiting-1', 'waiting-2', 'withdrawn']
      await using shop = await overcharge(...orders)
      const { provider, run, hasBooks } = shop
      const [finished, unfinished, one, rest] = commandsOf(
        'docs/operations/runbooks.md',
        'Correct a wrong amount',
      )
      const lists = (await run(finished)) + (await run(unfinished))
      const refunded: string[] = []
      for (const order of ['earlier', ...orders])
        for (const { key } of provider.ledgerOf(order).filter(({ cents }) => cents !== 100)) {
          provider.refund(key)
          refunded.push(...(new RegExp(`^(\\S+) .* checkout:${order} `, 'mu').exec(lists)?.slice(1) ?? []))
        }
      await writeFile(join(shop.cwd, 'refunded.txt'), refunded.join('\n'))

      expect(await run(one, '1', refunded[0])).toMatch(
        /^exit 0\n1 workflow.*^Warning: finished steps [^\n]* a new stepId: "charge" \(1\)\. [^\n]*charged again/msu,
      )
      const untouched = { earlier: 'reserve 100', withdrawn: 'reserve release' }
      await hasBooks({
        ...untouched,
        'shipped-1': 'reserve ship 100',
        'shipped-2': 'reserve ship',
        'waiting-1': 'reserve',
        'waiting-2': 'reserve',
      })
      expect(await run(rest, '3')).toContain('exit 3\n3 workflows')
      expect(await run(rest, '3')).toContain('exit 3\n0 workflows')
      await shop.pack('waiting-1')
      await hasBooks({
        ...untouched,
        'shipped-1': 'reserve ship 100',
        'shipped-2': 'reserve ship 100',
        'waiting-1': 'reserve ship 100',
        'waiting-2': 'reserve 100',
      })
    })

    test('a rerun with the same stepId corrects nothing, as its plan warns', async () => {
      await using shop = await overcharge('shipped')
      const rerun = `litebus rerun ${shop.idOf('shipped')} --send-nothing --reason test`
      const warning = /^Warning: finished steps [^\n]* the same stepId: ([^.]*)\. [^\n]*corrects nothing/mu
      expect(warning.exec(await shop.run(`${rerun} --from-step charge --alone`))?.[1]).toBe('"charge" (1)')
      await shop.hasBooks({
        earlier: 'reserve 100',
        shipped: onChange === 'refuses' ? 'reserve ship release 1000' : 'reserve ship 1000',
      })
    })
  },
)
