/*
 * The table of tickets; `LimitStore` has its rules. A ticket is unwoken, woken (`reserved_until`), or running (`generation`). A
 * running one has no lease of its own: it counts while its job has the lease of that generation.
 */
import type { Names } from '../../sql/names.ts'
import { isOver } from './line.ts'

/** True for the unwoken tickets `k`. */
export const isUnwoken = 'k.reserved_until is null and k.generation is null'

export function ticketTable({ ticket, inbox }: Names): readonly string[] {
  const indexes = {
    ticket_line: `(group_name, priority, limit_key, seq, position) where ${isUnwoken.replaceAll('k.', '')}`,
    ticket_called: '(group_name, reserved_until) where reserved_until is not null',
    ticket_running: '(group_name, limit_key) where generation is not null',
  }
  return [
    `create table ${ticket} (
  seq bigint,
  generation bigint,
  reserved_until timestamptz,
  cost double precision not null,
  position integer not null,
  priority smallint not null,
  has_group_slot boolean not null,
  has_key_slot boolean not null,
  step text collate "C",
  group_name text collate "C" not null,
  job_group text collate "C" not null,
  limit_key text collate "C" not null,
  primary key (seq, step)
) with (autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0)`,
    ...Object.entries(indexes).map(([name, on]) => `create index ${inbox.index(name)} on ${ticket} ${on}`),
  ]
}

/** The number of running steps that have a slot of the group `p_group`, or of a key in it. */
export function runningSteps({ ticket, inbox }: Names, key?: string): string {
  return `(select count(*) from ${ticket} k where k.group_name = p_group and k.generation is not null
        and ${key === undefined ? 'k.has_group_slot' : `k.limit_key = ${key} and k.has_key_slot`}
        and exists (select from ${inbox.queue} j where j.seq = k.seq and (j.generation = k.generation and not ${isOver('j')}) is true offset 0))`
}

/**
 * Selects the other groups whose jobs keep their reservations in `p_group`, by the rule in `LimitStore`. From each such `origin`,
 * the walk follows reservations to the groups of their jobs.
 */
function groupsAhead({ ticket }: Names): string {
  return `with recursive w(origin, oldest, reached, is_older) as (
          select r.job_group, min(r.seq), r.job_group, false from ${ticket} r
          where r.group_name = p_group and r.reserved_until > v_now and r.job_group <> p_group group by r.job_group
          union select w.origin, w.oldest, r.job_group, r.seq < w.oldest from w cross join lateral (
            select r.job_group, r.seq from ${ticket} r where r.group_name = w.reached and r.reserved_until > v_now offset 0) r
          where w.reached <> p_group
        ) select w.origin from w group by w.origin having not bool_or(w.reached = p_group and w.is_older)`
}

/** Selects the `slots` and `tokens` that lease calls leave to steps, in the group `p_group` or for a key in it. */
export function shareOfSteps(names: Names, axis: 'inbox' | 'outbox', key?: string): string {
  if (axis === 'outbox') return 'select 0 as slots, 0 as tokens'
  return `select ${runningSteps(names, key)} + count(*) as slots, coalesce(sum(k.cost), 0) as tokens
      from ${names.ticket} k where k.group_name = p_group and k.reserved_until > v_now${key === undefined ? '' : ` and k.limit_key = ${key}`}
        and k.job_group = any (array(${groupsAhead(names)}))`
}
