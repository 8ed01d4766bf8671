/* `test:long` runs ten rounds on MySQL and three on MariaDB for each value of `leaseOnWrite`, with new seeds. `LITEBUS_SEED` repeats the faults of one round. */
import { randomInt } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { openBank } from '../../../support/bank/bank.ts'
import { checkBooks } from '../../../support/bank/books.ts'
import { faults, patiently } from '../../../support/bank/faults.ts'
import { startSenders } from '../../../support/bank/senders.ts'
import { seededRandom } from '../../../support/random/seeded-random.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until, type ServiceNode } from '../../../support/services/index.ts'
import { spread } from '../../../support/spread.ts'

const { LITEBUS_SEED: given, LITEBUS_LONG: long } = process.env

function seedsOf(rounds: number): number[] {
  if (given !== undefined || long !== '1') return [Number(given ?? 1)]
  return Array.from({ length: rounds }, () => randomInt(2 ** 31))
}

await describeWithServices('two services', ['startMysqlNode', 'rabbitmq'], ({ startMysqlNode, rabbitmq }) => {
  spread(['MySQL', 'MariaDB'])
  describe.each([
    ['MySQL', 10],
    ['MariaDB', 3],
  ] as const)('on %s', (flavour, rounds) => {
    let server: ServiceNode
    beforeAll(async () => {
      server = await startMysqlNode({ flavour, settings: { innodb_flush_log_at_trx_commit: '1' } })
    }, 180_000)
    afterAll(async () => server[Symbol.asyncDispose]())

    it.each(
      [false, true].flatMap((leaseOnWrite) => seedsOf(rounds).map((seed) => [seed, leaseOnWrite] as const)),
    )(
      'lose, repeat and reorder nothing through kills, freezes, lost commits, a crash and a deployment (seed %i, leaseOnWrite: %s)',
      async (seed, leaseOnWrite) => {
        const random = seededRandom(seed)
        const oneOf = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T
        await using vhost = await rabbitmq.createVhost()
        await using bank = await openBank(server, vhost, leaseOnWrite)
        await using senders = await startSenders(bank, seededRandom(seed + 1))
        const { counts } = senders
        const letSendersWork = (): Promise<void> => {
          const goal = counts.committed + 10
          return until(() => counts.committed >= goal, patiently)
        }

        const plan = Object.entries(faults).map(([name, inflict]) => ({ name, inflict, rank: random() }))
        for (const { name, inflict } of plan.sort((a, b) => a.rank - b.rank)) {
          await letSendersWork()
          await inflict({ bank, senders, oneOf }).catch((cause: unknown) => {
            throw new Error(`${name}: ${String(cause)}`, { cause })
          })
        }
        await letSendersWork()
        await senders.stop()

        // If the time runs out, the last assertion says what is missing.
        await until(async () => (await checkBooks(bank)).lost.length === 0, patiently).catch(() => undefined)
        for (const { worker } of Object.values(bank.seats).flat()) worker.terminate()
        const ends = await Promise.all(
          Object.values(bank.seats).flatMap((seats) => seats.map(({ worker }) => worker.ended)),
        )
        expect(await checkBooks(bank)).toEqual({ lost: [], doubled: [], unasked: [], disordered: [] })
        expect(ends).toEqual([0, 0, 0, 0])
        expect(Math.min(counts.rolledBack, counts.raced)).toBeGreaterThan(0)
        const paths = bank.countPaths()
        if (long === '1') process.stderr.write(`${flavour}, seed ${String(seed)}: ${JSON.stringify(paths)}\n`)
        expect(Object.keys(paths).sort()).toEqual([
          ...(leaseOnWrite ? ['claim'] : []),
          'hint',
          'key at once',
          'look',
          'short send',
          'watched',
        ])
      },
      900_000,
    )
  })
})
