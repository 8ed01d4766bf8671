import { markdownTable } from '../harness/markdown-table.ts'
import type { Totals } from './server-totals.ts'

/** The result of one side, per message. */
export interface LiveFigures extends Totals {
  readonly name: string
  readonly processes: number
  readonly sendMs: number
  readonly medianMs: number
  readonly p99Ms: number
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
    'Latency, ms',
  ]
  const rows = all.map((side) => [
    labelOf(side),
    side.processes,
    side.cpuMs.toFixed(1),
    side.statements.toFixed(1),
    isOwn(side) ? side.leases.toFixed(1) : '',
    Math.round(side.walBytes).toLocaleString('en'),
    side.sendMs.toFixed(1),
    `${side.medianMs.toFixed(1)} / ${side.p99Ms.toFixed(0)}`,
  ])
  return markdownTable(head, rows)
}

/** Bar charts of the jobs' CPU time and latency, as SVG. */
export function chartOf(all: readonly LiveFigures[]): string {
  const jobs = all.filter(({ name }) => !name.includes('event'))
  const yOf = (side: LiveFigures): number => 52 + 26 * jobs.indexOf(side) + (side.processes > 1 ? 14 : 0)
  const panel = (x: number, title: string, figure: 'cpuMs' | 'medianMs'): string[] => [
    element('text', { x, y: 24, 'font-weight': 'bold' }, title),
    ...jobs.flatMap((side) => {
      const width = Math.ceil((220 * side[figure]) / Math.max(...jobs.map((one) => one[figure])))
      return [
        element('rect', {
          x,
          y: yOf(side) - 14,
          width,
          height: 18,
          fill: isOwn(side) ? '#0969da' : '#8c959f',
        }),
        element('text', { x: x + width + 6, y: yOf(side) }, side[figure].toFixed(1)),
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
