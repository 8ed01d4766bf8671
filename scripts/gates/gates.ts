import { join } from 'node:path'
import type { Gate } from './gate.ts'
import type { Stage } from './stages.ts'

/** Tasks of `turbo.json`. */
const staticChecks = [
  'lint',
  'lint:package',
  'lint:workflows',
  'build:typescript-7',
  'typecheck:tests',
  'format:check',
  'boundaries',
  'deadcode',
  'api',
]

const check: Gate = {
  name: 'check',
  command: 'turbo',
  args: ['run', ...staticChecks, '--continue=always', '--concurrency=3'],
  environment: { TURBO_TELEMETRY_DISABLED: '1', TURBO_NO_UPDATE_NOTIFIER: '1' },
  needs: ['build'],
}

/** The gates that run the stages, in order. Jest writes its results into the folder `results`. */
export function gatesOf(stages: readonly Stage[], results: string): readonly Gate[] {
  const has = (stage: Stage): boolean => stages.includes(stage)
  // One Jest run for all of these, so that each server starts once.
  const serviceTiers = stages.filter((stage) => stage !== 'unit' && stage !== 'check')
  return [
    // The other stages run on the sources, and need not wait for the build.
    { ...script('build'), inBackground: !has('check') && !has('packaging') },
    ...(has('unit') ? [countingTests(script('unit'), results)] : []),
    ...(has('check') ? [check] : []),
    ...(serviceTiers.length > 0
      ? [
          countingTests(
            { ...script('jest', '--selectProjects', ...serviceTiers), name: serviceTiers.join('+') },
            results,
          ),
        ]
      : []),
  ]
}

/** Runs a script of the root `package.json`. */
function script(name: string, ...args: readonly string[]): Gate {
  return { name, command: process.execPath, args: ['--run', name, '--', ...args] }
}

function countingTests(gate: Gate, results: string): Gate {
  const jestResults = join(results, `${gate.name}.json`)
  return { ...gate, args: [...gate.args, '--json', `--outputFile=${jestResults}`], jestResults }
}
