/* The inbox and the outbox as places of `@litebus/redrive`. */
import type { Axis } from '@litebus/core/adapter'
import {
  createRedrive,
  storePlace,
  type DeadLetter,
  type DeadLetterPlace,
  type Redrive,
} from '@litebus/redrive'
import { axes } from '../arguments.ts'
import { destinationOf } from '../destination.ts'
import { note } from '../notes/note.ts'
import { relativesIn, type Findings } from '../families/redrive.ts'
import type { Context } from '../options.ts'
import { resolveSelection, statesOf, type Selection } from '../selection/resolve.ts'
import { noteOnGaps } from '../selection/search-payloads.ts'
import { scan } from '../selection/select-messages.ts'
import { skippedOf } from '../skipped-letters.ts'
import type { Users } from './guard.ts'

/** A redrive tool for one call, with what its places have found out. */
export interface OpenRedrive extends Findings {
  readonly redrive: Redrive
}

/** Opens the tool. Without `users`, it can only read. With a `selection`, the stores have only the dead letters that it selects. */
export function openRedrive(context: Context, selection: Selection | undefined, users?: Users): OpenRedrive {
  const { storage, places, audit, logger, clock } = context
  const { principal, application = [] } = users ?? {}
  const findings: Findings = { notes: [], refusals: new Map(), relatives: [] }
  const stores = axes.map((axis): DeadLetterPlace => {
    const whole = storePlace({ store: storage[axis], ...(principal === undefined ? {} : { principal }) })
    const place = selection === undefined ? whole : narrowed(context, axis, whole, selection, findings)
    return {
      ...place,
      open: async (...given) => ({
        ...(await place.open(...given)),
        skippedOf: (letters) => skippedOf(context, axis, letters),
        ...(axis === 'inbox' && { relatives: relativesIn(context, whole, findings) }),
      }),
    }
  })
  const redrive = createRedrive({
    places: [...stores, ...places],
    credentials: { application },
    audit,
    logger,
    clock,
  })
  return { ...findings, redrive }
}

/** Reads the dead letters of a place through a selection, in the same way as a list does. */
function narrowed(
  context: Context,
  axis: Axis,
  whole: DeadLetterPlace,
  selection: Selection,
  findings: Findings,
): DeadLetterPlace {
  const { name, principal } = whole
  return {
    ...{ name, canSearch: true, ...(principal !== undefined && { principal }) },
    async open(limit, { filter = {} } = {}) {
      const selector = await resolveSelection(context, axis, {
        ...selection,
        state: selection.state ?? ['parked', 'cancelled'],
      })
      const asked = filter.messageIds && new Set(filter.messageIds)
      const letters: DeadLetter[] = []
      const destinations = new Set<string>()
      const gaps = { expired: 0, unreadable: 0 }
      const pages =
        statesOf(selector)?.includes('parked') === true
          ? scan(context, axis, { ...selector, state: 'parked' })
          : []
      for await (const { items, coverage } of pages) {
        gaps.expired += coverage?.expired ?? 0
        gaps.unreadable += coverage?.unreadable ?? 0
        for (const item of items) destinations.add(destinationOf(item) ?? '')
        const messageIds = items.map(({ id }) => id).filter((id) => asked?.has(id) ?? true)
        if (messageIds.length > 0)
          letters.push(
            ...(await whole.open(messageIds.length, { filter: { ...filter, messageIds } })).letters,
          )
        if (letters.length > limit) break
      }
      destinations.delete('')
      findings.notes.push(...noteOnGaps(gaps))
      if (destinations.size > 0)
        findings.notes.push(note('destinations', { names: [...destinations].sort().join(', ') }))
      return {
        ...(await whole.open(0, { filter: { messageIds: [] } })),
        letters: letters.slice(0, limit),
        hasMore: letters.length > limit,
        takesCancelled: (selection.state ?? selection.why) !== undefined,
      }
    },
  }
}
