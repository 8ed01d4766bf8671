import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { areas, environmentOf, filesOf, gateFiles } from './areas.ts'
import { guaranteeFiles, otherIntegrationFiles, unitFiles } from './quick.ts'
import type { Stage } from './stage.ts'
import { readSelection, slowTiers, type Part } from './selection.ts'

/** Tasks of `turbo.json`. */
const staticChecks = [
  'lint',
  'lint:package',
  'lint:workflows',
  'typecheck:typescript-6',
  'typecheck:tests',
  'format:check',
  'boundaries',
  'deadcode',
  'api',
]

const check: Stage = {
  name: 'check',
  command: 'turbo',
  args: ['run', ...staticChecks, '--continue=always', '--concurrency=2'],
  environment: { TURBO_TELEMETRY_DISABLED: '1', TURBO_NO_UPDATE_NOTIFIER: '1' },
  needs: ['build'],
  inBackground: true,
}

/** These need no build. */
const onSources: readonly Part[] = ['quick', 'unit', 'unit:rest', 'guarantees', 'integration:rest']

/** A worker that has run a group of unit tests should keep its compiled code for the next one. */
const largeHeap = '--workerIdleMemoryLimit=1200MB'

/** The stages that run these parts, in order. Jest writes its results into the folder `results`. */
export function stagesOf(parts: readonly Part[], results: string): readonly Stage[] {
  const jest = (name: Part, ...args: readonly string[]): Stage =>
    countingTests({ ...script('jest', ...args), name }, results)
  const tier = (name: Part): Stage => jest(name, '--selectProjects', name)
  // These tests often wait for a timer or a server, which leaves time for another worker.
  const files = (name: Part, paths: readonly string[]): Stage =>
    jest(name, '--maxWorkers=4', '--runTestsByPath', ...paths)
  const unit = unitFiles()
  const selected = [
    jest('quick', largeHeap, '--runTestsByPath', ...guaranteeFiles, ...unit.quick),
    jest('unit:rest', largeHeap, '--runTestsByPath', ...unit.rest),
    countingTests(script('unit'), results),
    jest('guarantees', '--runTestsByPath', ...guaranteeFiles),
    jest('integration:rest', '--runTestsByPath', ...otherIntegrationFiles()),
    check,
    files('gate', gateFiles),
    ...areas.map((area) => ({
      ...files(`area:${area}`, filesOf(area)),
      environment: environmentOf(area) ?? {},
    })),
    ...slowTiers.map(tier),
  ].filter(({ name }) => parts.some((part) => part === name))
  return parts.every((part) => onSources.includes(part)) ? selected : [script('build'), ...selected]
}

/** These take a few minutes each, and find most faults. */
const quickStages: readonly string[] = ['build', 'check', 'unit', 'guarantees', 'area:packages']

/** All stages, the quick ones first. */
export function stagesOfRelease(results: string): readonly Stage[] {
  const all = stagesOf(readSelection(['all']), results)
  return [
    ...quickStages.flatMap((quick) => all.filter(({ name }) => name === quick)),
    ...all.filter(({ name }) => !quickStages.includes(name)),
  ]
}

/** Creates the folder for Jest's results. */
export function createResultsFolder(): string {
  const folder = join(import.meta.dirname, '../../node_modules/.cache/test-results')
  mkdirSync(folder, { recursive: true })
  return folder
}

/** Runs a script of the root `package.json`. */
function script(name: string, ...args: readonly string[]): Stage {
  return { name, command: process.execPath, args: ['--run', name, '--', ...args] }
}

function countingTests(stage: Stage, results: string): Stage {
  const jestResults = join(results, `${stage.name}.json`)
  return { ...stage, args: [...stage.args, '--json', `--outputFile=${jestResults}`], jestResults }
}
