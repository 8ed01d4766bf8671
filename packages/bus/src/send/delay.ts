import { ArgumentError, type SendOptions } from '@litebus/core'

const forms = ['afterMs', 'at', 'visibility'] as const

/** Whether options use a short form of `visibility`. The writer reports a value that is not an object. */
export function hasDelay(options: unknown): boolean {
  return typeof options === 'object' && options !== null && ('afterMs' in options || 'at' in options)
}

/** Turns `afterMs` or `at` into `visibility`, so that middleware sees one form. The writer checks the range. */
export function withVisibility<TTransaction>(options: SendOptions<TTransaction>): SendOptions<TTransaction> {
  if (!hasDelay(options)) return options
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
