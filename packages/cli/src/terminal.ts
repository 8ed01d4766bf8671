import { stripVTControlCharacters, styleText } from 'node:util'

/** Where a command reads and writes: a terminal with a person, or a pipe. */
export interface Terminal {
  /** Writes results. */
  readonly out: (text: string) => void
  /** Writes everything else. */
  readonly err: (text: string) => void
  /** Whether a person sees `out`. */
  readonly isInteractive: boolean
  /** Asks a person; undefined where there is none. */
  readonly ask: (question: string) => Promise<string | undefined>
  /** Variables of the environment. */
  readonly env: Readonly<Record<string, string | undefined>>
  /** Version of the program, for `--version`. @defaultValue there is no such option */
  readonly version?: string
}

/** One column of a table. */
export interface Column<Row> {
  readonly title: string
  readonly value: (row: Row) => string | number
  /** Whether a number above 0 needs attention: it is red on a terminal. */
  readonly isAlarm?: boolean
}

const widest = 60

/** Lines up rows under titles. Numbers stand to the right. */
export function table<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  { isInteractive }: Pick<Terminal, 'isInteractive'>,
): string {
  const cells = rows.map((row) => columns.map(({ value }) => value(row)))
  const texts = cells.map((line) =>
    line.map((cell) => plain(String(cell), isInteractive ? widest : undefined)),
  )
  const widths = columns.map(({ title }, index) =>
    Math.max(title.length, ...texts.map((line) => line[index]?.length ?? 0)),
  )
  const lineOf = (line: readonly string[], numbers: readonly boolean[]): string =>
    line
      .map((text, index) => {
        const width = widths[index] ?? 0
        const cell = numbers[index] === true ? text.padStart(width) : text.padEnd(width)
        const isRed = isInteractive && columns[index]?.isAlarm === true && Number(text) > 0
        return isRed ? styleText('red', cell) : cell
      })
      .join('  ')
      .trimEnd()
  const numeric = columns.map((_, index) => cells.every((line) => typeof line[index] === 'number'))
  const head = lineOf(
    columns.map(({ title }) => title),
    numeric,
  )
  const body = texts.map((line) => lineOf(line, numeric))
  return [isInteractive ? styleText('bold', head) : head, ...body].join('\n')
}

/** JSON that is safe on a terminal as well: of control characters only the first 32 are escaped by themselves. */
export function json(value: unknown): string {
  return JSON.stringify(value).replaceAll(
    /[\u007f-\u009f]/g,
    (character) => `\\u00${character.charCodeAt(0).toString(16)}`,
  )
}

/** Text of messages must not steer a terminal. */
export function plain(text: string, most?: number): string {
  const safe = stripVTControlCharacters(text).replaceAll(/\p{Cc}/gu, ' ')
  return most === undefined || safe.length <= most ? safe : `${safe.slice(0, most - 1)}…`
}

/** An age such as `3 h`, for people. */
export function ageOf(ms: number): string {
  const steps = [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1000, 's'],
  ] as const
  const [size, unit] = steps.find(([step]) => ms >= step) ?? [1, 'ms']
  return `${String(Math.floor(ms / size))} ${unit}`
}
