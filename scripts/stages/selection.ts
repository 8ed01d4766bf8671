/* The command line of `pnpm test`. */
import { areas, type Area } from './areas.ts'

/** The tiers that need more than Node. The gate and the areas divide their files. */
export const slowTiers = ['extended', 'brokers', 'faults', 'packaging'] as const

/** A tier, the static checks, the files of the gate, or an area. */
export type Part = 'unit' | 'integration' | (typeof slowTiers)[number] | 'check' | 'gate' | `area:${Area}`

const quickTiers: readonly Part[] = ['unit', 'integration']
const allAreas = areas.map((area): Part => `area:${area}`)
const everything: readonly Part[] = [...quickTiers, 'check', 'gate', ...allAreas]

const partsByName = new Map<string, readonly Part[]>([
  ['all', everything],
  ...[...slowTiers, ...everything].map((part) => [part, [part]] as const),
  ['area:all', allAreas],
])

/** The parts that the command line names. Without any, the tiers that need only Node. */
export function readSelection(args: readonly string[]): readonly Part[] {
  const names = args.filter((arg) => arg !== '--')
  if (names.length === 0) return quickTiers
  return names.flatMap((name) => {
    const parts = partsByName.get(name)
    if (parts !== undefined) return parts
    const [expected, found] = name.startsWith('area:')
      ? [`one of the areas ${areas.join(', ')}`, name.slice('area:'.length)]
      : [`one of ${[...partsByName.keys()].join(', ')}`, name]
    throw new Error(`expected ${expected}, found ${found}: use \`pnpm jest <path>\` for single files`)
  })
}

/** Names the parts that were not selected. */
export function describeOtherParts(selected: readonly Part[]): string {
  const others = everything.filter((part) => !selected.includes(part))
  if (others.length === 0) return ''
  return `Not selected: ${others.join(', ')}.\nCONTRIBUTING.md says what they need, and when to run them.\n\n`
}
