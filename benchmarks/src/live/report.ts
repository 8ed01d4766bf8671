import { medianAndRange } from '../harness/figure.ts'
import { markdownTable } from '../harness/markdown-table.ts'
import { median } from '../harness/measure.ts'
import type { Totals } from './server-totals.ts'

/** The result of one round, per message. */
export interface RoundFigures extends Totals {
  readonly sendMs: number
  readonly medianMs: number
  readonly p99Ms: number
}

/** The result of one side. */
export interface LiveFigures {
  readonly name: string
  readonly processes: number
  readonly rounds: readonly RoundFigures[]
}

export function medianOf({ rounds }: LiveFigures, figure: keyof RoundFigures): number {
  return median(rounds.map((round) => round[figure]))
}

const isOwn = ({ name }: LiveFigures): boolean => /job|event/.test(name)
const labelOf = (side: LiveFigures): string => (isOwn(side) ? `LiteBus ${side.name}` : side.name)

/** A Markdown table. */
export function tableOf(all: readonly LiveFigures[]): string {
  const head = [
    'Case',
    'Processes',
    'Database CPU, ms',
    'Statements',
    'Lease calls',
    'WAL, bytes',
    'Added to the sender, ms',
    'Latency p50, ms',
    'Latency p99, ms',
  ]
  const rows = all.map((side) => {
    const cellOf = (figure: keyof RoundFigures): string =>
      medianAndRange(side.rounds.map((round) => round[figure]))
    return [
      labelOf(side),
      side.processes,
      cellOf('cpuMs'),
      cellOf('statements'),
      isOwn(side) ? cellOf('leases') : '',
      cellOf('walBytes'),
      cellOf('sendMs'),
      cellOf('medianMs'),
      cellOf('p99Ms'),
    ]
  })
  return markdownTable(head, rows)
}

/** Bar charts of the jobs' CPU time and latency, as SVG. */
export function chartOf(all: readonly LiveFigures[]): string {
  const jobs = all.filter(({ name }) => !name.includes('event'))
  const yOf = (side: LiveFigures): number => 52 + 26 * jobs.indexOf(side) + (side.processes > 1 ? 14 : 0)
  const panel = (x: number, title: string, figure: 'cpuMs' | 'medianMs'): string[] => [
    element('text', { x, y: 24, 'font-weight': 'bold' }, title),
    ...jobs.flatMap((side) => {
      const width = Math.ceil(
        (220 * medianOf(side, figure)) / Math.max(...jobs.map((one) => medianOf(one, figure))),
      )
      return [
        element('rect', {
          x,
          y: yOf(side) - 14,
          width,
          height: 18,
          fill: isOwn(side) ? '#0969da' : '#8c959f',
        }),
        element('text', { x: x + width + 6, y: yOf(side) }, medianOf(side, figure).toFixed(1)),
      ]
    }),
  ]
  const size = { width: 800, height: 56 + 26 * jobs.length }
  const parts = [
    element('rect', { ...size, fill: 'white' }),
    ...jobs.map((side) =>
      element(
        'text',
        { x: 12, y: yOf(side) },
        `${labelOf(side)}, ${String(side.processes)} process${side.processes > 1 ? 'es' : ''}`,
      ),
    ),
    ...panel(220, 'Database CPU per job, ms', 'cpuMs'),
    ...panel(510, 'Median latency, ms', 'medianMs'),
  ]
  const root = { xmlns: 'http://www.w3.org/2000/svg', ...size, 'font-family': 'sans-serif', 'font-size': 13 }
  return `${element('svg', root, `\n${parts.join('\n')}\n`)}\n`
}

function element(tag: string, attributes: Readonly<Record<string, string | number>>, content = ''): string {
  const list = Object.entries(attributes).map(([name, value]) => `${name}="${String(value)}"`)
  return `<${tag} ${list.join(' ')}>${content}</${tag}>`
}
