import { getBounds, Interpolation } from 'chartist'
import type { Tone } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { formatCount, formatTime, formatTimeOfDay } from './format.ts'

interface Series {
  readonly name: string
  readonly tone: Tone
  readonly values: readonly number[]
}

const plot = { left: 36, right: 336, top: 8, bottom: 108 }

/** A line chart in SVG, with a tooltip for each time. Chartist computes the scale and the curves. */
export function chart(heading: string, times: readonly Date[], series: readonly Series[]): Content {
  const height = plot.bottom - plot.top
  const high = Math.max(1, ...series.flatMap(({ values }) => values))
  const { max, values: ticks } = getBounds(height, { low: 0, high: Math.ceil(high) }, 22, true)
  const step = (plot.right - plot.left) / Math.max(1, times.length - 1)
  const x = (index: number): number => plot.left + index * step
  const y = (value: number): number => plot.bottom - (value / max) * height
  const valuesAt = (index: number): string =>
    series.map(({ name, values }) => `${name}: ${formatCount(values.at(index) ?? 0)}`).join(', ')
  const needsDate = Number(times.at(-1)) - Number(times[0]) > 12 * 3_600_000
  const labelOf = (at: Date): string =>
    needsDate ? formatTime(at).replace(/ \d+,(.*):\d\d UTC/u, '$1') : formatTimeOfDay(at)

  const grid = ticks.map((tick) => [
    element('line', { x1: plot.left, x2: plot.right, y1: y(tick), y2: y(tick) }),
    element(
      'text',
      { x: plot.left - 6, y: y(tick) + 3, 'text-anchor': 'end' },
      tick.toLocaleString('en-US', { notation: 'compact' }),
    ),
  ])
  const labels = ['start', 'middle', 'end'].map((anchor, half) => {
    const index = Math.floor((half * (times.length - 1)) / 2)
    const at = times[index]
    return (
      at &&
      element(
        'text',
        { x: x(index), y: plot.bottom + 16, 'text-anchor': anchor, 'data-at': at.toISOString() },
        labelOf(at),
      )
    )
  })
  const curves = series.toReversed().map(({ tone, values }) => {
    const coordinates = values.flatMap((value, index) => [x(index), y(value)])
    const line = Interpolation.monotoneCubic()(
      coordinates,
      values.map((value, valueIndex) => ({ value, valueIndex })),
    )
    const area = line
      .clone()
      .line(x(values.length - 1), plot.bottom)
      .line(plot.left, plot.bottom)
    return tag(
      `g.${tone}`,
      element('path.area', { d: area.stringify() }),
      element('path.line', { d: line.stringify() }),
    )
  })
  const tooltips = times.map((at, index) =>
    element(
      'rect',
      { x: (x(index) - step / 2).toFixed(1), y: plot.top, width: step.toFixed(1), height },
      element('title', { 'data-at': at.toISOString() }, `${labelOf(at)} UTC · ${valuesAt(index)}`),
    ),
  )
  return tag(
    'figure',
    tag(
      'figcaption',
      tag('strong', heading),
      series.map(({ name, tone }) => tag(`span.${tone}`, name)),
    ),
    element(
      'svg',
      { viewBox: '0 0 340 128', role: 'img', 'aria-label': `${heading}. Latest ${valuesAt(-1)}` },
      grid,
      labels,
      curves,
      tooltips,
    ),
  )
}
