/* Bars on a common time axis. They are SVG, since the content security policy forbids inline styles. */
import { detail, type Tone } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { formatElapsed, formatTime } from './format.ts'

/** A period, in milliseconds since the epoch. */
export interface Period {
  readonly from: number
  readonly to: number
}

export interface Bar extends Period {
  readonly tone: Tone
  readonly label: string
  /** A wait is drawn thinner than work. */
  readonly isWait: boolean
}

/** Keeps the shortest bar visible. */
const minPercent = 0.8

/** The labels of an axis. */
export function scaleOf({ from, to }: Period): Content {
  return tag(
    'div.scale',
    [0, 0.5, 1].map((share) => detail(share === 0 ? '0' : formatElapsed(share * (to - from)))),
  )
}

/** One line of bars. */
export function trackOf(axis: Period, bars: readonly Bar[]): Content {
  const percentOf = (ms: number): number =>
    ((100 - minPercent) * Math.max(0, ms)) / Math.max(1, axis.to - axis.from)
  return element(
    'svg.track',
    { height: 16, 'aria-hidden': 'true' },
    bars.map(({ from, to, tone, label, isWait }) =>
      element(
        `rect.${tone}`,
        {
          x: `${percentOf(from - axis.from).toFixed(2)}%`,
          width: `${(percentOf(to - from) + minPercent).toFixed(2)}%`,
          y: isWait ? 6 : 1,
          height: isWait ? 4 : 14,
        },
        tag('title', `${label}: ${formatElapsed(Math.max(0, to - from))} from ${formatTime(new Date(from))}`),
      ),
    ),
  )
}
