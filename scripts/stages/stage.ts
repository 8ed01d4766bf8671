/** One command of `pnpm test`, which passes with exit code 0. */
export interface Stage {
  readonly name: string
  readonly command: string
  readonly args: readonly string[]
  readonly environment?: Readonly<Record<string, string>>
  /** Stages without which this one cannot tell anything: it is counted as failed when one of them failed. */
  readonly needs?: readonly string[]
  /** Whether the next stages start while this one runs; none of them may need it. */
  readonly inBackground?: boolean
  /** Where the command leaves Jest's results as JSON; then its tests are counted instead of the stage. */
  readonly jestResults?: string
}

export interface StageResult {
  readonly name: string
  readonly seconds: number
  readonly passed: number
  readonly failed: number
  readonly output: string
  readonly files?: readonly FileTime[]
}

export interface FileTime {
  /** From the working directory. */
  readonly path: string
  readonly seconds: number
}
