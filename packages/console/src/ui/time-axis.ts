/* Bars on a common time axis. They are SVG, since the content security policy forbids inline styles. */
import { detail, type Tone } from './components.ts'
import { element, tag, type Content } from './elements.ts'
import { formatElapsed, formatTime } from './format.ts'

/** A period, in milliseconds since the epoch. */
interface Period {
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

/** No interval between two events is drawn longer than this many typical ones. Otherwise a wait of a day would hide all work. */
const longestInterval = 8

export interface TimeAxis extends Period {
  /** Whether an interval is drawn shorter than it was. */
  readonly isShortened: boolean
  /** Where the start or end of a bar is drawn, from 0 to 1. */
  readonly shareOf: (time: number) => number
}

/** The axis on which some bars are drawn. */
export function timeAxisOf(bars: readonly Period[]): TimeAxis {
  const times = [...new Set(bars.flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b)
  const intervals = times.slice(1).map((time, index) => time - Number(times[index]))
  const longest =
    longestInterval *
    Math.max(50, intervals.toSorted((a, b) => a - b)[Math.floor((intervals.length - 1) / 2)] ?? 0)
  let length = 0
  const offsets = new Map(
    times.map((time, index) => [time, (length += Math.min(intervals[index - 1] ?? 0, longest))]),
  )
  return {
    from: times[0] ?? 0,
    to: times.at(-1) ?? 0,
    isShortened: intervals.some((ms) => ms > longest),
    shareOf: (time) => (offsets.get(time) ?? 0) / Math.max(1, length),
  }
}

/** The labels of an axis. The middle of a shortened one is not half of its time. */
export function scaleOf({ from, to, isShortened }: TimeAxis): Content {
  return tag(
    'div.scale',
    (isShortened ? [0, 1] : [0, 0.5, 1]).map((share) =>
      detail(share === 0 ? '0' : formatElapsed(share * (to - from))),
    ),
  )
}

/** One line of bars. */
export function trackOf({ shareOf }: TimeAxis, bars: readonly Bar[]): Content {
  const percentOf = (share: number): number => (100 - minPercent) * Math.max(0, share)
  return element(
    'svg.track',
    { height: 16, 'aria-hidden': 'true' },
    bars.map(({ from, to, tone, label, isWait }) =>
      element(
        `rect.${tone}`,
        {
          x: `${percentOf(shareOf(from)).toFixed(2)}%`,
          width: `${(percentOf(shareOf(to) - shareOf(from)) + minPercent).toFixed(2)}%`,
          y: isWait ? 6 : 1,
          height: isWait ? 4 : 14,
        },
        tag('title', `${label}: ${formatElapsed(Math.max(0, to - from))} from ${formatTime(new Date(from))}`),
      ),
    ),
  )
}
