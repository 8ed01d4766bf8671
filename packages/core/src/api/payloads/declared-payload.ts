/*
 * Decides what is stored of a payload with a schema.
 *
 * The schema's result cannot be stored, because each reader validates again, and a transform need not accept its own
 * output. So the input is stored, with two changes that leave the result as it is: undeclared fields are removed, and
 * defaults are filled in, so that all readers see the same random id or time.
 */
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { fieldOf, isData, isSame, misfit } from '../contracts/plain-data.ts'
import { isDate } from '../../util/time/is-date.ts'
import { findHidden } from './hidden-fields.ts'
import type { Work } from './maybe-async.ts'
import { differenceOf, locator, pathOf, withValues, type Member } from './members.ts'
import { SchemaTrials } from './schema-trials.ts'

/** Two forms of a payload. Each is the given payload itself if nothing had to change. */
export interface DeclaredPayload {
  /** Without its undeclared fields. */
  readonly declared: unknown
  /** With its defaults, too. */
  readonly stored: unknown
  /** The path of a generated value that could not be stored, and so would differ between readers. */
  readonly unstable?: string | undefined
}

/** A payload that its schema has accepted. */
export interface ValidPayload {
  readonly payload: unknown
  readonly result: unknown
  /** Its serialized size. */
  readonly bytes: number
  /** Returns a value as a reader would get it, or undefined if it cannot be serialized. */
  readonly carry: (value: unknown) => unknown
}

/** Removes the undeclared fields of a payload, and fills in its defaults. It validates only if the result differs in its fields. */
export function* declaredPayloadOf(
  schema: StandardSchemaV1,
  { payload, result, bytes, carry }: ValidPayload,
): Work<DeclaredPayload> {
  const { missing, added } = differenceOf([{ key: '', given: payload, made: result }])
  if (missing.length + added.length === 0) return { declared: payload, stored: payload }
  const trials = new SchemaTrials(schema, result, bytes)
  const carried = ({ made }: Member): unknown => carry(made)

  // A field that the schema does not read has been added by a transform. It may even be a secret.
  const defaults = yield* trials.noticed(payload, added, misfit)
  const { filled, unstable } = yield* fillDefaults(trials, payload, { added, defaults, carried })
  const complete = withValues(payload, filled, carried)
  const undeclared = yield* findUndeclared(trials, complete, missing)
  const declared = withValues(payload, undeclared, () => undefined)
  const stored = filled.length === 0 ? declared : withValues(complete, undeclared, () => undefined)
  return { declared, stored, unstable: unstable && pathOf(unstable) }
}

interface Additions {
  /** All fields that only the schema's result has. */
  readonly added: readonly Member[]
  /** Those that the schema also reads. */
  readonly defaults: readonly Member[]
  readonly carried: (member: Member) => unknown
}

/** Selects the defaults that the schema returns unchanged when it gets them as input. */
function* fillDefaults(
  trials: SchemaTrials,
  payload: unknown,
  { added, defaults, carried }: Additions,
): Work<{ readonly filled: readonly Member[]; readonly unstable?: Member | undefined }> {
  if (added.length === 0) return { filled: [] }
  let candidates = defaults
  let answer = yield* trials.answerTo(withValues(payload, candidates, carried))
  if (answer.issues !== undefined) {
    candidates = without(defaults, yield* trials.noticed(payload, defaults, carried))
    answer = yield* trials.answerTo(withValues(payload, candidates, carried))
  }
  if (answer.issues !== undefined) return { filled: [] }
  const returned = locator(answer.value)
  const filled = candidates.filter(
    (member) => carried(member) !== undefined && isSame(member.made, returned(member)),
  )
  const others = without(added, filled)
  if (others.length === 0) return { filled }
  return {
    filled,
    unstable:
      (yield* findRandom(trials, withValues(payload, filled, carried), others)) ??
      without(defaults, filled).find(({ made }) => isDate(made) && isSameTime(made.getTime(), Date.now())),
  }
}

/**
 * Returns the first of these members that differs between validations. A number that is derived from the clock, such as an age,
 * differs if the clock has moved in between. So a difference has to recur, if possible within one millisecond.
 */
function* findRandom(
  trials: SchemaTrials,
  payload: unknown,
  members: readonly Member[],
): Work<Member | undefined> {
  function* validate(): Work<(member: Member) => unknown> {
    const answer = yield* trials.answerTo(payload)
    return locator(answer.issues === undefined ? answer.value : undefined)
  }
  const again = yield* validate()
  let suspects = members.filter((member) => isRandom(member.made, again(member)))
  for (let tries = 0; suspects.length > 0 && tries < 5; tries++) {
    const startedAt = Date.now()
    const [one, other] = [yield* validate(), yield* validate()]
    suspects = suspects.filter((member) => isRandom(one(member), other(member)))
    if (Date.now() === startedAt) break
  }
  return suspects[0]
}

/** Returns the fields that the schema neither reads nor needs. */
function* findUndeclared(
  trials: SchemaTrials,
  payload: unknown,
  missing: readonly Member[],
): Work<readonly Member[]> {
  let unread: readonly Member[] = []
  // A transform has renamed or consumed the fields that it reads. Their own fields may still be undeclared.
  for (let candidates = missing; candidates.length > 0;) {
    const read = yield* trials.noticed(payload, candidates, misfit)
    unread = unread.concat(without(candidates, read))
    candidates = differenceOf(read).missing
  }
  const unneeded = without(unread, yield* trials.noticed(payload, unread, () => undefined))
  return without(unneeded, yield* findHidden(trials, payload, unneeded))
}

/**
 * Whether two results for one input differ by more than the time. A transform may note when a message is read. Refusing
 * that would also fail only now and then, when the clock moves between two validations.
 */
export function isRandom(one: unknown, other: unknown, seen: Set<unknown> = new Set()): boolean {
  if (typeof one === 'string' && typeof other === 'string') return one !== other && !/\d:\d\d/u.test(one)
  if (typeof one === 'number' && typeof other === 'number')
    return !Object.is(one, other) && !(one > 1e9 && isSameTime(one, other))
  if (one === other || !isData(one) || seen.has(one)) return false
  seen.add(one)
  return Object.keys(one).some((key) => isRandom(one[key], fieldOf(other, key), seen))
}

function isSameTime(oneMs: number, otherMs: number): boolean {
  return Math.abs(oneMs - otherMs) < 60_000
}

function without(members: readonly Member[], others: readonly Member[]): readonly Member[] {
  if (others.length === 0) return members
  const excluded = new Set(others)
  return members.filter((member) => !excluded.has(member))
}
