import type { Priority } from '@litebus/core'

/** The values of the column `priority`. They do not rank: one index probe above zero finds any row that is not normal. */
export const priorityCodes: Readonly<Record<Priority, number>> = { normal: 0, high: 1, low: 2 }

/** A `from` item with a row `p_priority` for each priority. */
export const eachPriority: string = `unnest(array[${Object.values(priorityCodes).join(', ')}]) p(p_priority)`
