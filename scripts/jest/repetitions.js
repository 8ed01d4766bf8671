/*
 * Runs a case once, instead of once for each storage, broker, ORM, release or seed.
 *
 * A test file registers each case for all values of a dimension, and declares those values with `spread`. Cases whose titles
 * differ only in declared values are repetitions of each other. A hash of the seed and the common title selects one of them,
 * and the others are removed before Jest begins, so it reports none as skipped. A case without repetitions always runs.
 *
 * Example: with the dimension MySQL and MariaDB, "on MySQL keeps the order" and "on MariaDB keeps the order" have the common
 * title "on * keeps the order", and one of them runs. "in memory keeps the order" has no repetition.
 */
import { hash } from 'node:crypto'

/** One of the items, always the same for the same text. */
export function chooseBy(text, items) {
  return items[hash('sha256', text, 'buffer').readUInt32BE() % items.length]
}

/** Each case below a block, with its title and the dimensions that its blocks have declared. */
function* casesOf(block, dimensionsOf, names = [], inherited = []) {
  const dimensions = [...inherited, ...(dimensionsOf.get(block) ?? [])]
  for (const child of block.children) {
    const path = [...names, child.name]
    if (child.type === 'test') yield { test: child, path, dimensions }
    else yield* casesOf(child, dimensionsOf, path, dimensions)
  }
}

/** The title without its values, and the product of their weights. */
function withoutValues(title, dimensions) {
  const values = dimensions
    .flatMap((weights) => Object.keys(weights).map((name) => ({ name, weights })))
    .filter(({ name }) => title.includes(name))
    // "PostgreSQL queues" must not be taken for "PostgreSQL".
    .toSorted((one, other) => other.name.length - one.name.length)
  if (values.length === 0) return { common: title, weight: 1 }
  const pattern = new RegExp(
    `(?<!\\w)(?:${values.map(({ name }) => RegExp.escape(name)).join('|')})(?!\\w)`,
    'g',
  )
  let weight = 1
  const common = title.replace(pattern, (found) => {
    const { weights } = values.find(({ name }) => name === found)
    weight *= weights[found]
    return `{${Object.keys(weights).join()}}`
  })
  return { common, weight }
}

function prune(block, dropped) {
  block.children = block.children.filter((child) =>
    child.type === 'test' ? !dropped.has(child) : prune(child, dropped).children.length > 0,
  )
  return block
}

/** Removes the repetitions from the block of one test file. `dimensionsOf` maps blocks to the weights of their dimensions. */
export function dropRepetitions(file, dimensionsOf, seed) {
  const cases = [...casesOf(file, dimensionsOf)].map(({ test, path, dimensions }) => {
    const title = path.join(' ')
    return { test, title, ...withoutValues(title, dimensions) }
  })
  const dropped = [...Map.groupBy(cases, ({ common }) => common)].flatMap(([common, repetitions]) => {
    const lots = repetitions.flatMap(({ title, weight }) => Array(weight).fill(title))
    const chosen = chooseBy(`${seed} ${common}`, lots)
    return repetitions.filter(({ title }) => title !== chosen).map(({ test }) => test)
  })
  prune(file, new Set(dropped))
}
