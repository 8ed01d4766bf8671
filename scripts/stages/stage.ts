/** One part of `pnpm test`: a command that passes with exit code 0. */
export interface Stage {
  readonly name: string
  readonly command: string
  readonly args: readonly string[]
  readonly environment?: Readonly<Record<string, string>>
  /** Stages without which this one cannot tell anything: it is counted as failed when one of them failed. */
  readonly needs?: readonly string[]
  /** Whether the next stages start while this one runs at the lowest priority; none of them may need it. */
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
}
