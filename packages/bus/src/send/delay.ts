import { ArgumentError, type SendOptions } from '@litebus/core'
import type { Outgoing } from './steps.ts'

const forms = ['afterMs', 'at', 'visibility'] as const

/** Turns `afterMs` or `at` into `visibility`, so that middleware sees one form. The writer checks the range. */
export function normalizeDelay<TTransaction>(outgoing: Outgoing<TTransaction>): Outgoing<TTransaction> {
  const { options }: { options: SendOptions<TTransaction> } = outgoing
  return 'afterMs' in options || 'at' in options
    ? { ...outgoing, options: withVisibility(options) }
    : outgoing
}

function withVisibility<TTransaction>(options: SendOptions<TTransaction>): SendOptions<TTransaction> {
  const { afterMs, at, ...rest } = options
  const given = forms.filter((name) => options[name] !== undefined)
  if (given.length > 1)
    throw new ArgumentError(
      `expected one of afterMs, at and visibility, found ${given.join(' and ')}; keep one`,
    )
  if (rest.visibility !== undefined) return rest
  if (at !== undefined) return { ...rest, visibility: { at } }
  if (typeof afterMs === 'number') return { ...rest, visibility: { afterMs } }
  throw new ArgumentError(
    `expected a number as afterMs or a Date as at, found ${typeof afterMs}; omit both to send at once`,
  )
}

/** The options of a batch that apply to an entry: its own delay replaces that of the batch, whatever their forms. */
export function inheritedBy(entry: SendOptions<unknown>, batch: SendOptions<unknown>): SendOptions<unknown> {
  if (forms.every((name) => entry[name] === undefined)) return batch
  const rest = { ...batch }
  for (const name of forms) Reflect.deleteProperty(rest, name)
  return rest
}
