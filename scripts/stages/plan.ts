import { join } from 'node:path'
import type { Stage } from './stage.ts'
import type { Part } from './selection.ts'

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

const check: Stage = {
  name: 'check',
  command: 'turbo',
  args: ['run', ...staticChecks, '--continue=always', '--concurrency=3'],
  environment: { TURBO_TELEMETRY_DISABLED: '1', TURBO_NO_UPDATE_NOTIFIER: '1' },
  needs: ['build'],
  inBackground: true,
}

/** The stages that run the stages, in order. Jest writes its results into the folder `results`. */
export function stagesOf(stages: readonly Part[], results: string): readonly Stage[] {
  const has = (stage: Part): boolean => stages.includes(stage)
  /** One Jest run for the selected ones of these tiers, so that each server starts once. */
  const jest = (tiers: readonly Part[], ...options: readonly string[]): Stage[] => {
    const selected = tiers.filter(has)
    if (selected.length === 0) return []
    const run = script('jest', ...options, '--selectProjects', ...selected)
    return [countingTests({ ...run, name: selected.join('+') }, results)]
  }
  return [
    // The other stages run on the sources, and need not wait for the build.
    { ...script('build'), inBackground: !has('check') && !has('packaging') },
    ...(has('unit') ? [countingTests(script('unit'), results)] : []),
    ...jest(['integration']),
    // Alone: its compilers and installers would stall tests with short timeouts, and the checks replace the build.
    ...jest(['packaging']),
    ...(has('check') ? [check] : []),
    // These tests often wait for a timer or a server, which leaves time for another worker and for the checks.
    ...jest(['extended', 'brokers', 'faults'], '--maxWorkers=4'),
  ]
}

/** Runs a script of the root `package.json`. */
function script(name: string, ...args: readonly string[]): Stage {
  return { name, command: process.execPath, args: ['--run', name, '--', ...args] }
}

function countingTests(stage: Stage, results: string): Stage {
  const jestResults = join(results, `${stage.name}.json`)
  return { ...stage, args: [...stage.args, '--json', `--outputFile=${jestResults}`], jestResults }
}
