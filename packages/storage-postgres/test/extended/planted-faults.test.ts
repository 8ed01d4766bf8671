import { expect, it } from '@jest/globals'
import { storeConformance, type BoundCase, type StoreFixture, type StorePair } from '@litebus/conformance'
import type { LeaseBatch } from '@litebus/core/adapter'
import pg from 'pg'
import { gateIn, messagesOf } from '../gated-lease.ts'
import { ownDatabase, postgresBinding, realTime } from '../postgres-fixture.ts'

const isLong = process.env['LITEBUS_LONG'] === '1'
const lanes = /pg_try_advisory_xact_lock\(-?\d+, hashtext\(q\.lane\) & \d+\)/u
const locking = /if v_key\.has_failed\[1\].*/u

/** Applies each replacement; one that matches nothing must not pass for a detected fault. */
function replaced(definition: string, place: RegExp, replacement: string): string {
  if (definition.search(place) === -1) throw new Error(`nothing to plant: found no ${String(place)}`)
  return definition.replaceAll(new RegExp(place, 'gu'), replacement)
}

/** A late row normally proposes its key from below the position, which would hide a wrong position. */
function trustingPositions(definition: string): string {
  const examined = replaced(definition, /v_row\.is_single/u, 'v_row.lane is null')
  return replaced(examined, /least\((coalesce\(t\.safe_from, 0\)), \w+\.seq\)/u, '$1')
}

/**
 * Forces the race that the mutex prevents: while one lease call stands between reading a key and taking its rows, an earlier
 * row commits and another call leases. The workers of the checker get the two results as their first batches.
 */
async function afterRace(fixture: StoreFixture, operator: pg.Client): Promise<StoreFixture> {
  const lease = async (owner: string, limit: number) =>
    (await fixture.another()).outbox.lease({
      owner,
      limit,
      maxPerKey: limit,
      leaseMs: 60_000,
      maxAttempts: 10,
    })
  const late = await fixture.begin()
  await fixture.outbox.append(messagesOf('raced', 1), late)
  await fixture.outbox.append(messagesOf('raced', 8))
  const batches: LeaseBatch[] = []
  const slow = await gateIn(operator, 'outbox_lease')(
    { before: locking },
    () => lease('slow', 8),
    async () => {
      await late.commit()
      batches.push(await lease('fast', 1))
    },
  )
  batches.unshift(slow)
  const withBatches = ({ inbox, outbox }: StorePair): StorePair => ({
    inbox,
    outbox: { ...outbox, lease: async (request) => batches.shift() ?? outbox.lease(request) },
  })
  return { ...fixture, another: () => fixture.another().then(withBatches) }
}

/** A case of the suite, on a database whose function was changed by `plant`. */
function caseWith(
  titlePart: string,
  plant: (definition: string) => string,
  prepare?: typeof afterRace,
): BoundCase {
  const adapter = 'postgres with a planted fault'
  const { cases } = storeConformance(
    {
      ...postgresBinding(adapter),
      async open(scope) {
        const access = await ownDatabase(scope)
        const client = new pg.Client({ connectionString: access.owner })
        await client.connect()
        scope.defer(() => client.end())
        const { rows } = await client.query<{ definition: string }>(
          `select pg_get_functiondef(p.oid) as definition from pg_proc p where p.proname = 'outbox_lease'`,
        )
        for (const { definition } of rows) await client.query(plant(definition))
        const fixture = await postgresBinding(adapter, () => Promise.resolve(access), realTime).open(scope)
        return prepare?.(fixture, client) ?? fixture
      },
    },
    // The checker ends at the first fault. With this seed, the first run is still in a handler when the second starts.
    { checkerMs: 240_000, seed: 1 },
  )
  const found = cases.find(({ title }) => title.includes(titlePart))
  if (found === undefined) throw new Error(`expected a case in the suite, found none with ${titlePart}`)
  return found
}

it('the checker notices a lease of ordering keys that takes no mutex', async () => {
  // The long run leaves the race to the checker, which meets it about three times a minute on a busy machine.
  // Without the mutex, and with a delay between read and write, as happens on busy servers.
  const checker = caseWith(
    'holds with few keys, late commits',
    (definition) => replaced(replaced(definition, lanes, 'true'), locking, '$& perform pg_sleep(0.01);'),
    isLong ? undefined : afterRace,
  )
  await expect(checker.run()).rejects.toThrow(/hold it at the same time|was handled before/u)
}, 300_000)

it('the suite notices a lane position that does not wait for transactions that write below it', async () => {
  const lateCommit = caseWith('does not skip what commits late', (definition) =>
    replaced(
      replaced(trustingPositions(definition), /t\.pending_xid <= v_xmin/u, 'true'),
      /t\.pending_xid > v_xmin/u,
      'false',
    ),
  )
  await expect(lateCommit.run()).rejects.toThrow(/2/u)
})

it('the suite notices that a run behind many late rows is overlooked', async () => {
  const inFlight = caseWith('leaves a key to its run in flight', (definition) =>
    replaced(definition, /coalesce\(v_key\.run_to, 9e18::bigint\)/u, '0'),
  )
  await expect(inFlight.run()).rejects.toThrow(/deep-equal/u)
})
