/* The command line of `pnpm test`. */
import { areas, type Area } from './areas.ts'
import { areasOfPaths, changedPaths, lastRelease, pathsSince } from './changed-areas.ts'
import { guaranteeFiles } from './quick.ts'

/** The tiers that need more than Node. The gate and the areas divide their files. */
export const slowTiers = ['extended', 'brokers', 'faults', 'packaging'] as const

/** A tier, a part of the tiers `unit` and `integration`, the static checks, the files of the gate, or an area. */
export type Part =
  | 'quick'
  | 'unit'
  | 'unit:rest'
  | 'guarantees'
  | 'integration:rest'
  | (typeof slowTiers)[number]
  | 'check'
  | 'gate'
  | `area:${Area}`

const quickParts: readonly Part[] = ['quick']
const allAreas = areas.map((area): Part => `area:${area}`)
const everything: readonly Part[] = ['unit', 'guarantees', 'integration:rest', 'check', 'gate', ...allAreas]

const partsByName = new Map<string, readonly Part[]>([
  ['all', everything],
  ...[...quickParts, 'unit:rest' as const, ...slowTiers, ...everything].map(
    (part) => [part, [part]] as const,
  ),
  ['integration', ['guarantees', 'integration:rest']],
  ['area:all', allAreas],
])

const since = 'area:since='

function partsOfPaths(paths: readonly string[]): readonly Part[] {
  return areasOfPaths(paths).map((area): Part => `area:${area}`)
}

/** The parts that the command line names. Without any, the quick ones. */
export function readSelection(args: readonly string[]): readonly Part[] {
  const names = args.filter((arg) => arg !== '--')
  if (names.length === 0) return quickParts
  return names.flatMap((name) => {
    if (name === 'area:changed') return partsOfPaths(changedPaths())
    if (name.startsWith(since)) return partsOfPaths(pathsSince(name.slice(since.length)))
    const parts = partsByName.get(name)
    if (parts !== undefined) return parts
    const [expected, found] = name.startsWith('area:')
      ? [`one of the areas ${areas.join(', ')}`, name.slice('area:'.length)]
      : [`one of ${[...partsByName.keys()].join(', ')}`, name]
    throw new Error(`expected ${expected}, found ${found}: use \`pnpm jest <path>\` for single files`)
  })
}

/** Whether these are the parts of `pnpm test` without arguments. */
export function isQuick(selected: readonly Part[]): boolean {
  return selected.join() === quickParts.join()
}

/** Says what is about to run. */
export function describeSelection(selected: readonly Part[]): string {
  if (!isQuick(selected)) return `Running: ${selected.join(', ')}.\n\n`
  return `This runs the quick unit tests, and ${String(guaranteeFiles.length)} test files on a temporary PostgreSQL server, which prove the guarantees in the README.
It takes one to two minutes on two cores.\n\n`
}

/** Says how to run the parts that were not selected. */
export function describeOtherParts(selected: readonly Part[]): string {
  if (isQuick(selected))
    return 'Before you merge, run .ci/run. It adds the static checks, and the slower tests that your changes need.\n\n'
  const release = selected.includes('gate') ? lastRelease() : undefined
  if (release === undefined) return ''
  const others = areasOfPaths(pathsSince(release)).filter((area) => !selected.includes(`area:${area}`))
  if (others.length === 0) return ''
  return `These areas have changes since the last release, and have not run here: ${others.join(', ')}.\nTo run them: .ci/full --since ${release}\n\n`
}
