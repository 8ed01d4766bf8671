import type { Clock } from '@litebus/core'
import type { Lease, LimitCounter, LimitStore, Ticket, TicketLine, TicketQuery } from '@litebus/core/adapter'
import {
  allowsStart,
  defaultGroup,
  inTurnAfter,
  laterHold,
  maxWokenTickets,
  priorities,
  unpaidTokens,
} from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import type { GroupQueue } from './group-queue.ts'
import { priorityOf } from './row.ts'
import { fenced } from './settle.ts'
import type { StoredTicket } from './tickets.ts'

/** Builds the holds and tickets of an inbox. */
export function createMemoryLimits(state: AxisState, clock: Clock): LimitStore {
  function drop(lease: Lease, step: string): void {
    const job = fenced(state, lease)
    if (job !== undefined) state.dropTickets(job, step)
  }
  return {
    hold(group, key, forMs) {
      const { limits, tenants } = state.queueOf({ group })
      const held = key === undefined ? limits : tenants.of(key)
      held.heldUntil = Math.max(held.heldUntil, clock.now() + forMs)
      return Promise.resolve()
    },
    holdOf(group, key) {
      const { limits, tenants } = state.queueOf({ group })
      return Promise.resolve(laterHold(clock.now(), limits.heldUntil, tenants.of(key ?? '').heldUntil, key))
    },
    endHolds(group) {
      const { limits, tenants } = state.queueOf({ group })
      limits.heldUntil = 0
      tenants.endHolds()
      return Promise.resolve()
    },
    ticketOf(id, step) {
      const { sequence = 0 } = state.byId.get(id) ?? {}
      for (const [group, { tickets }] of state.groups) {
        const ticket = tickets.of(sequence).get(step)
        if (ticket !== undefined && ticket.run === undefined)
          return Promise.resolve({ group, key: ticket.key })
      }
      return Promise.resolve(undefined)
    },
    countTickets(group, limit) {
      const { lines, woken } = state.queueOf({ group }).tickets
      const unwoken = Object.values(lines).flatMap((ofKeys) => [...ofKeys.values()])
      return Promise.resolve(
        Math.min(
          limit,
          unwoken.reduce((sum, { length }) => sum + length, woken.size),
        ),
      )
    },
    findWaiting: (groups) =>
      Promise.resolve(groups.filter((group) => state.queueOf({ group }).tickets.hasWaiting)),
    read: (query) => Promise.resolve(readLine(state.queueOf(query), query, clock.now())),
    take(lease, group, requests) {
      const job = fenced(state, lease)
      if (job?.lease === undefined) return Promise.resolve(undefined)
      const queue = state.queueOf({ group })
      const home = state.queueOf(job.message).tickets
      const now = clock.now()
      const started = requests.map(({ start, follows, ...terms }) => {
        if (follows !== undefined) drop(follows.lease, follows.step)
        const starts =
          start !== undefined &&
          allowsStart(counterOf(queue, now), start.group) &&
          allowsStart(counterOf(queue, now, terms.key), start.key)
        state.dropTickets(job, terms.step)
        if (!starts) {
          queue.tickets.add({ ...terms, job, home })
          return false
        }
        queue.limits.takeTokens(start.group, unpaidTokens(terms.cost, start.group), now)
        queue.tenants.of(terms.key).takeTokens(start.key, unpaidTokens(terms.cost, start.key), now)
        const hasGroupSlot = start.group.concurrency !== undefined
        const hasKeySlot = start.key.concurrency !== undefined
        const run = { generation: lease.generation, hasGroupSlot, hasKeySlot }
        if (hasGroupSlot || hasKeySlot) queue.tickets.add({ ...terms, job, home, run })
        return true
      })
      job.hasTickets = true
      return Promise.resolve(started)
    },
    wake(group, ids, { version, reserveMs }) {
      const queue = state.queueOf({ group })
      if (queue.wakes !== version) return Promise.resolve(false)
      queue.wakes += 1
      for (const { sequence, step } of ids) {
        const ticket = queue.tickets.of(Number(sequence)).get(step)
        if (ticket === undefined || (ticket.run ?? ticket.reservedUntil) !== undefined) continue
        queue.tickets.wake(ticket, clock.now() + reserveMs)
        state.wake(ticket.job, true)
      }
      return Promise.resolve(true)
    },
    drop(lease, step) {
      drop(lease, step)
      return Promise.resolve()
    },
  }
}

function counterOf({ limits, tenants, tickets }: GroupQueue, now: number, key?: string): LimitCounter {
  const counter = (key === undefined ? limits : tenants.of(key)).counter(now)
  return { ...counter, usedSlots: counter.usedSlots + tickets.usedSlots(now, key) }
}

function readLine(queue: GroupQueue, query: TicketQuery, now: number): TicketLine {
  const { tickets } = queue
  queue.tenants.deleteIdle(now)
  const found = new Set([
    ...query.sequences.flatMap((one) => [...tickets.of(Number(one)).values()].filter(({ run }) => !run)),
    ...[...tickets.woken]
      .filter(({ reservedUntil = 0 }) => reservedUntil > now - query.lapsedMs)
      .slice(-maxWokenTickets),
  ])
  const cutAt: Record<string, string> = {}
  for (const priority of priorities) {
    const lines = tickets.lines[priority]
    const keys = inTurnAfter(query.after[priority], lines.keys()).slice(0, query.maxKeys)
    if (keys.length < lines.size) cutAt[priority] = keys.at(-1) ?? ''
    for (const key of [...keys, ...query.keys])
      for (const ticket of lines.get(key)?.slice(0, query.maxPerKey) ?? []) found.add(ticket)
  }
  const keys = new Set([...query.keys, ...[...found].map(({ key }) => key)])
  return {
    version: queue.wakes,
    cutAt,
    tickets: [...found].map((ticket) => ticketOf(ticket, now)),
    counter: counterOf(queue, now),
    counters: new Map([...keys].map((key) => [key, counterOf(queue, now, key)])),
  }
}

function ticketOf({ job, step, key, cost, position, reservedUntil }: StoredTicket, now: number): Ticket {
  return {
    ...{ sequence: String(job.sequence), step, key, cost, position, priority: priorityOf(job) },
    jobGroup: job.message.group ?? defaultGroup,
    ...(reservedUntil !== undefined && { reservedForMs: reservedUntil - now }),
  }
}
