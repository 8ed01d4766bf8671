/* Runs `counted-process.ts` under Callgrind, and reads its counts. */
import { execFile } from 'node:child_process'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { BenchmarkContext } from '../harness/benchmark.ts'
import { median } from '../harness/measure.ts'
import type { Assignment, Report } from './counted-process.ts'
import type { Tally } from './meter.ts'

/** The counts for one message. */
export type Counts = Readonly<Record<'instructions' | 'promises' | 'bytes' | 'roundTrips', number>>

export interface PathCounts {
  /** The counts of a loop that sends as many statements to the stub without LiteBus. */
  readonly bare: Counts
  /** The counts with LiteBus, less those of the bare loop. The round trips are not reduced. */
  readonly own: Counts
}

const paths = ['send', 'handler'] as const

/** The paths that `--case` lists. */
export function pathsOf({ case: list = paths.join() }: BenchmarkContext['options']): Assignment['path'][] {
  return list.split(',').map((name) => {
    const path = paths.find((known) => known === name)
    if (path === undefined) throw new Error(`expected --case to list some of ${paths.join()}, found ${list}`)
    return path
  })
}

const nodeFlags = [
  '--conditions=@litebus/source',
  // V8 compiles and collects on the main thread, and at the same points in each run.
  '--predictable',
  // The top tier would still be compiling after ten thousand messages, which take minutes under Valgrind.
  '--no-turbofan',
  '--invocation-count-for-maglev=50',
  '--hash-seed=1',
  '--random-seed=1',
  // No window has a garbage collection, since one more or less would change its count by a tenth.
  '--expose-gc',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=1024',
  '--no-incremental-marking',
]

/** @throws Error if Valgrind is not installed, or if the path has failed. */
export async function countPath(assignment: Assignment): Promise<PathCounts> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'litebus-instructions-'))
  const dumps = join(folder.path, 'dump')
  const program = [...nodeFlags, join(import.meta.dirname, 'counted-process.ts'), JSON.stringify(assignment)]
  const run = async (command: string, flags: readonly string[], more: readonly string[]): Promise<string> => {
    const env = { ...process.env, NODE_COMPILE_CACHE: join(folder.path, 'cache') }
    return (await promisify(execFile)(command, [...flags, ...program, ...more], { env })).stdout
  }
  // Stripping the types and installing the schema would take most of the time under Valgrind.
  await run(process.execPath, [], ['prepare'])
  const callgrind = [
    '--quiet',
    '--tool=callgrind',
    '--instr-atstart=no',
    '--dump-before=uv_os_getpriority',
    `--callgrind-out-file=${dumps}`,
  ]
  const report = JSON.parse(await run('valgrind', [...callgrind, process.execPath], ['count'])) as Report
  const [all, bare] = [await countsOf(report.product, dumps), await countsOf(report.bare, dumps)]
  const own = (name: keyof Counts): number => all[name] - bare[name]
  return {
    bare,
    own: { ...all, instructions: own('instructions'), promises: own('promises'), bytes: own('bytes') },
  }
}

/** Takes the fewest instructions, because V8 still optimizes a late function in some of the windows. */
async function countsOf({ windows, messages, promises }: Tally, dumps: string): Promise<Counts> {
  const instructions = await Promise.all(
    windows.map(async ({ dump }) => {
      const text = await readFile(`${dumps}.${String(dump)}`, 'utf8')
      return Number(/^totals: (\d+)/m.exec(text)?.[1])
    }),
  )
  return {
    instructions: Math.min(...instructions) / messages,
    promises: promises / messages,
    bytes: median(windows.map(({ bytes }) => bytes)) / messages,
    roundTrips: median(windows.map(({ roundTrips }) => roundTrips)) / messages,
  }
}
