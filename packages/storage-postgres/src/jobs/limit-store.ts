import type { Charge, LimitCounter, LimitStore, Ticket, TicketLine } from '@litebus/core/adapter'
import { defaultGroup, laterHold, priorities } from '@litebus/core/internal'
import { chargeValues } from '../lease/lease-context.ts'
import { isUnwoken } from '../schema/current/ticket-rows.ts'
import { priorityCodes, storedGroup } from '../sql/stored-message.ts'
import type { JobParts } from './job-store.ts'

type StoredCounter = readonly [
  slots: number,
  tokens: number | null,
  agoMs: number | null,
  heldForMs: number,
  provisional: readonly [tokens: number | null, afterMs: number, spent: number] | null,
]
type StoredTicket = readonly [
  sequence: string,
  step: string,
  key: string,
  cost: number,
  position: number,
  priority: number,
  isOwn: boolean,
  reservedForMs: number | null,
  jobGroup: string,
]

/** The answer of the SQL function `read_tickets`. */
interface StoredLine {
  readonly version: number
  readonly cuts: readonly (string | null)[]
  readonly tickets: readonly StoredTicket[]
  readonly counter: StoredCounter
  readonly counters: Readonly<Record<string, StoredCounter>> | null
}

const byCode = priorities.toSorted((a, b) => priorityCodes[a] - priorityCodes[b])

const epochMs = (time: string): string => `(date_part('epoch', ${time}) * 1000)::text`

/** Builds the holds and tickets of an inbox; `schema/current/tickets.ts` has the functions. */
export function createLimitStore({
  database,
  axis,
  installation: { groupLimit, ticket },
  ready,
  wake,
}: Pick<JobParts, 'database' | 'axis' | 'installation' | 'ready' | 'wake'>): LimitStore {
  const ofGroup = `${groupLimit} t where t.axis = 'inbox' and t.group_name = $1::text`
  const firstRow = async (how: 'run' | 'read', doing: string, text: string, values: readonly unknown[]) => {
    await ready()
    return (await database[how](doing, text, values))[0] ?? []
  }
  return {
    async hold(group, key, forMs) {
      const until = `clock_timestamp() + $2::float8 * interval '1 millisecond'`
      const insert =
        key === undefined
          ? `${groupLimit} as t (axis, group_name, leased, held_until) values ('inbox', $1::text, '{}', ${until})
            on conflict (axis, group_name)`
          : `${axis.tenant} as t (group_name, tenant, counted_at, refill_seconds, leased, held_until)
            values ($1::text, $3::text, clock_timestamp(), 0, '{}', ${until}) on conflict (group_name, tenant)`
      await firstRow(
        'run',
        'store a hold',
        `insert into ${insert} do update set held_until = greatest(t.held_until, excluded.held_until)`,
        [storedGroup(group), forMs, ...(key === undefined ? [] : [key])],
      )
    },
    async holdOf(group, key) {
      const [now, groupUntil, keyUntil] = await firstRow(
        'read',
        'read a hold',
        `select ${epochMs('clock_timestamp()')}, (select ${epochMs('t.held_until')} from ${ofGroup}),
          (select ${epochMs('t.held_until')} from ${axis.tenant} t where t.group_name = $1::text and t.tenant = $2::text)`,
        [storedGroup(group), key ?? ''],
      )
      return laterHold(Number(now), Number(groupUntil ?? 0), Number(keyUntil ?? 0), key)
    },
    async endHolds(group) {
      // Two statements, so that neither waits for a counter while it has locked one of the other kind.
      const isHeld = 't.group_name = $1::text and t.held_until > clock_timestamp()'
      for (const update of [
        `update ${groupLimit} t set held_until = null where t.axis = 'inbox' and ${isHeld}`,
        `update ${axis.tenant} t set held_until = null where ${isHeld}`,
      ])
        await firstRow('run', 'end holds', update, [storedGroup(group)])
    },
    async ticketOf(id, step) {
      const [group, key] = await firstRow(
        'read',
        'read a ticket',
        `select k.group_name, k.limit_key from ${ticket} k
        where k.seq = (select m.seq from ${axis.message} m where m.id = $1::uuid) and k.step = $2::text and k.generation is null`,
        [id, step],
      )
      return group == null ? undefined : { group: group || defaultGroup, key: key ?? '' }
    },
    async countTickets(group, limit) {
      const among = (condition: string): string =>
        `(select from ${ticket} k where k.group_name = $1::text and ${condition} limit $2::integer)`
      const [count] = await firstRow(
        'read',
        'count tickets',
        `select least(count(*), $2::integer)::text from (${among(isUnwoken)} union all ${among('k.reserved_until is not null')}) k`,
        [storedGroup(group), limit],
      )
      return Number(count)
    },
    async findWaiting(groups) {
      const first = (condition: string, order: string): string =>
        `(select true from ${ticket} k where k.group_name = g.name and ${condition} order by ${order} limit 1)`
      await ready()
      const rows = await database.poll(
        'look for tickets',
        `select g.name from unnest($1::text[]) g(name)
        where coalesce(${first(isUnwoken, 'k.priority, k.limit_key')}, ${first('k.reserved_until is not null', 'k.reserved_until desc')})`,
        [groups.map((group) => storedGroup(group))],
      )
      return groups.filter((group) => rows.some(([name]) => name === storedGroup(group)))
    },
    async read({ group, after, maxKeys, maxPerKey, keys, sequences, lapsedMs }) {
      const [line] = await firstRow(
        'read',
        'read tickets',
        `select ${axis.fn('read_tickets')}($1, $2::text[], $3, $4, $5::text[], $6::bigint[], $7)`,
        [storedGroup(group), byCode.map((one) => after[one]), maxKeys, maxPerKey, keys, sequences, lapsedMs],
      )
      return lineOf(JSON.parse(String(line)) as StoredLine)
    },
    async take({ sequence, generation, owner }, group, requests) {
      const valuesOf = (charge: Charge) => chargeValues(charge, charge.paidTokens)
      const stored = requests.map(({ start, follows, ...terms }) => ({
        ...terms,
        ...(follows && { follows: [follows.lease.sequence, follows.lease.generation, follows.step] }),
        ...(start && { of_group: valuesOf(start.group), of_key: valuesOf(start.key) }),
      }))
      const [started] = await firstRow(
        'run',
        'take tickets',
        `select ${axis.fn('take_tickets')}($1::bigint, $2::bigint, $3, $4, $5::text::jsonb)`,
        [sequence, generation, owner, storedGroup(group), JSON.stringify(stored)],
      )
      return started == null ? undefined : (JSON.parse(started) as boolean[])
    },
    async wake(group, tickets, { version, reserveMs }) {
      const [isApplied] = await firstRow(
        'run',
        'wake tickets',
        `select ${axis.fn('call_tickets')}($1, $2::bigint, $3::bigint[], $4::text[], $5)::text`,
        [
          storedGroup(group),
          version,
          tickets.map(({ sequence }) => sequence),
          tickets.map(({ step }) => step),
          reserveMs,
        ],
      )
      if (isApplied === 'true') wake()
      return isApplied === 'true'
    },
    async drop({ sequence, generation, owner }, step) {
      await firstRow(
        'run',
        'drop a ticket',
        `delete from ${ticket} k where k.seq = $1::bigint and k.step = $4::text and exists (
          select from ${axis.queue} q where q.seq = $1::bigint and (q.generation = $2::bigint and q.owner = $3::text) is true)`,
        [sequence, generation, owner, step],
      )
    },
  }
}

function lineOf({ version, cuts, tickets, counter, counters }: StoredLine): TicketLine {
  const distinct = new Map(tickets.map((one) => [`${one[0]} ${one[1]}`, one]))
  return {
    version,
    cutAt: Object.fromEntries(
      byCode.flatMap((priority, code) => (cuts[code] == null ? [] : [[priority, cuts[code]]])),
    ),
    tickets: [...distinct.values()].map(ticketOf),
    counter: counterOf(counter),
    counters: new Map(Object.entries(counters ?? {}).map(([key, one]) => [key, counterOf(one)])),
  }
}

function ticketOf([
  sequence,
  step,
  key,
  cost,
  position,
  code,
  ,
  reservedForMs,
  jobGroup,
]: StoredTicket): Ticket {
  const priority = byCode[code] ?? 'normal'
  return {
    sequence,
    step,
    key,
    cost,
    position,
    priority,
    jobGroup: jobGroup || defaultGroup,
    ...(reservedForMs !== null && { reservedForMs }),
  }
}

function counterOf([usedSlots, tokens, agoMs, heldForMs, provisional]: StoredCounter): LimitCounter {
  const counter = { usedSlots, tokens: tokens ?? Infinity, chargedAgoMs: agoMs ?? 0, heldForMs }
  if (provisional === null) return counter
  const [own, afterMs, spent] = provisional
  return {
    ...counter,
    tokens: own ?? Infinity,
    chargedAgoMs: counter.chargedAgoMs + afterMs,
    provisional: { afterMs, spent },
  }
}
